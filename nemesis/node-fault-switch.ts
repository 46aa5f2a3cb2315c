/**
 * Tells a node to break its own clock or disk, and to repair them. The request goes to the node's own address, not
 * through a proxy.
 */

/**
 * Changes to the faults of a node. Properties that are absent stay as they are, so that several faults of one node can
 * overlap.
 */
export interface NodeFaultChange {
  readonly clock?: { readonly offsetMs?: number; readonly wallRate?: number; readonly monotonicRate?: number };
  readonly disk?: { readonly full?: boolean; readonly syncDelayMs?: number; readonly holdSyncs?: boolean };
}

export interface NodeFaultState {
  readonly faults: {
    readonly clock: Required<NonNullable<NodeFaultChange['clock']>>;
    readonly disk: Required<NonNullable<NodeFaultChange['disk']>>;
  };
  /** What the node's own clocks show. */
  readonly clock: { readonly wallMs: number; readonly monotonicMs: number };
  /**
   * Failed appends and delayed syncs since the node started, and the bytes that would be lost if the node were killed
   * now.
   */
  readonly disk: { readonly refusedAppends: number; readonly delayedSyncs: number; readonly unsyncedBytes: number };
}

export interface NodeFaultSwitch {
  state(node: string, signal: AbortSignal): Promise<NodeFaultState>;
  /** Returns the state after the change. */
  apply(node: string, change: NodeFaultChange, signal: AbortSignal): Promise<NodeFaultState>;
}
