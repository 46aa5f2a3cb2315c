/**
 * Makes sure that every fault ends. After a time limit the fault is told to heal; if it doesn't, the run stops waiting
 * for it.
 */
import type { FaultRecord } from '../../../core/evidence/index.ts';

export interface FaultLimits {
  /** How long the fault may take before it is told to heal. */
  readonly limitMs: number;
  /** How long it may then take to heal before the run stops waiting for it. */
  readonly graceMs: number;
}

/** Rejects when the fault did not heal in time. Its code may continue to run, but its result is ignored. */
export async function injectWithin(
  { limitMs, graceMs }: FaultLimits,
  signal: AbortSignal,
  inject: (signal: AbortSignal) => Promise<FaultRecord>,
): Promise<FaultRecord> {
  const own = new AbortController();
  const follow = (): void => own.abort(signal.reason);
  if (signal.aborted) follow();
  signal.addEventListener('abort', follow, { once: true });
  const timers: NodeJS.Timeout[] = [];
  let isLate = false;
  const givenUp = new Promise<never>((_resolve, reject) => {
    const afterGrace = (): void => {
      timers.push(
        setTimeout(
          () =>
            reject(
              new Error(`it did not heal within ${graceMs} ms after it was told to; the run stopped waiting for it`),
            ),
          graceMs,
        ),
      );
    };
    own.signal.addEventListener('abort', afterGrace, { once: true });
    if (own.signal.aborted) afterGrace();
    timers.push(
      setTimeout(() => {
        isLate = !own.signal.aborted;
        own.abort(new Error(`the fault did not end within ${limitMs} ms`));
      }, limitMs),
    );
  });
  try {
    const record = await Promise.race([inject(own.signal), givenUp]);
    if (!isLate) return record;
    const proof = {
      claim: 'the fault ended in time',
      holds: false,
      detail: `it had to be stopped after ${limitMs} ms`,
    };
    return { ...record, proofs: [...record.proofs, proof] };
  } finally {
    for (const timer of timers) clearTimeout(timer);
    signal.removeEventListener('abort', follow);
  }
}
