/**
 * Wraps a node's clock and disk, so that faults can be switched on while the node runs. The node's entry point adds
 * these wrappers only if the configuration asks for them.
 */
import type { Clock, Disk } from '../port.ts';
import { type ClockFault, correctClock, createSkewedClock, type SkewedClock } from './clock.ts';
import { createFaultyDisk, type DiskEffects, type DiskFault, type FaultyDisk, healthyDisk } from './disk.ts';

export interface NodeFaults {
  readonly clock: ClockFault;
  readonly disk: DiskFault;
}

const noFaults: NodeFaults = { clock: correctClock, disk: healthyDisk };

export interface NodeFaultState {
  readonly faults: NodeFaults;
  /** The time that the node sees. */
  readonly clock: { readonly wallMs: number; readonly monotonicMs: number };
  readonly disk: DiskEffects;
}

export interface FaultSwitch {
  readonly clock: SkewedClock;
  readonly disk: FaultyDisk;
  /** Changes only the given settings. For example, a change of the disk's faults leaves the clock as it is. */
  apply(change: { readonly [Part in keyof NodeFaults]?: Partial<NodeFaults[Part]> }): void;
  state(): NodeFaultState;
}

export function createFaultSwitch(clock: Clock, disk: Disk, delay: (ms: number) => Promise<void>): FaultSwitch {
  const skewedClock = createSkewedClock(clock);
  const faultyDisk = createFaultyDisk(disk, delay);
  let current = noFaults;
  return {
    clock: skewedClock,
    disk: faultyDisk,
    apply: ({ clock: clockChange, disk: diskChange }) => {
      current = { clock: { ...current.clock, ...clockChange }, disk: { ...current.disk, ...diskChange } };
      if (clockChange !== undefined) skewedClock.setFault(current.clock);
      if (diskChange !== undefined) faultyDisk.setFault(current.disk);
    },
    state: () => ({
      faults: current,
      clock: { wallMs: skewedClock.wallMs(), monotonicMs: skewedClock.monotonicMs() },
      disk: faultyDisk.effects(),
    }),
  };
}
