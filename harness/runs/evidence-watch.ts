/**
 * Stops a run when its evidence can't be written. Evidence is written in callbacks of sockets and timers, where an
 * exception would end the harness and leave the nodes running. So the first error aborts `signal`, as an interruption
 * does, and is thrown after the teardown.
 */
export interface EvidenceWatch {
  /** Aborted when the run is interrupted, and when evidence is lost. */
  readonly signal: AbortSignal;
  /** Calls `write`. Never throws: an error counts as lost evidence. */
  keep(write: () => void): void;
  /** Reports any other loss of evidence, for example when the driver can't reach the nodes any more. */
  lose(error: unknown): void;
  throwIfLost(): void;
  stop(): void;
}

export function watchEvidence(interruption: AbortSignal): EvidenceWatch {
  const controller = new AbortController();
  const follow = (): void => controller.abort(interruption.reason);
  if (interruption.aborted) follow();
  interruption.addEventListener('abort', follow, { once: true });
  let lost: { readonly error: unknown } | undefined;
  const lose = (error: unknown): void => {
    lost ??= { error };
    controller.abort(error);
  };
  return {
    signal: controller.signal,
    keep(write) {
      try {
        write();
      } catch (error) {
        lose(error);
      }
    },
    lose,
    throwIfLost() {
      if (lost !== undefined) throw lost.error;
    },
    stop: () => interruption.removeEventListener('abort', follow),
  };
}
