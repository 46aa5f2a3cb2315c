/**
 * Chooses the moment at which a fault begins. What goes wrong when a leader is lost often concerns a change that
 * clients rarely make, such as a cancellation. So each fault waits a little for such a change, and hits it on its way.
 */
import { NEMESIS, type Operation } from '../../../../core/history/index.ts';

const waitMaxMs = 1000;
const pollMs = 5;
/** A change has several steps, and the fault should not always hit the first one. */
const furtherMaxMs = 80;

export interface Moment {
  /** The history so far. It grows. */
  readonly operations: readonly Operation[];
  /** Does this operation change nothing? */
  readonly isPure: (f: string) => boolean;
  readonly random: () => number;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** Resolves soon after a client began the rarest of all changes, or after a second. Rejects when the signal aborts. */
export async function awaitRareChange(
  { operations, isPure, random, sleep }: Moment,
  signal: AbortSignal,
): Promise<void> {
  const begun = new Map<string, number>();
  let read = 0;
  /** Counts the changes that began since the last call. Was one of them the rarest? */
  const rarestHasBegun = (): boolean => {
    const fresh = new Set<string>();
    for (; read < operations.length; read += 1) {
      const { process, type, f } = operations[read] as Operation;
      if (type !== 'invoke' || process === NEMESIS || isPure(f)) continue;
      begun.set(f, (begun.get(f) ?? 0) + 1);
      fresh.add(f);
    }
    const fewest = Math.min(...begun.values());
    return [...fresh].some((f) => begun.get(f) === fewest);
  };
  rarestHasBegun();
  for (let waitedMs = 0; waitedMs < waitMaxMs; waitedMs += pollMs) {
    await sleep(pollMs, signal);
    if (rarestHasBegun()) return sleep(random() * furtherMaxMs, signal);
  }
}
