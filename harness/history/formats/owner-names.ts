/** Tells whether the texts that acquires return name the owners of the lock, such as "alice". Other texts may say that the lock was refused. */
import type { Process } from '../operation.ts';
import type { Remarked, Remarks } from './remarks.ts';
import { wordIn } from './result-words.ts';
import { isAcquire } from './unused-flags.ts';

/** The name that a client has in the file. `undefined`: it has a number. */
export type ClientName = (process: Process) => string | undefined;

/** A lock may have a word each for yes, no and perhaps. In a short history, each client may get another one of them. */
const mostOutcomes = 3;

const contention = /\b(?:no|nope|not)\b|busy|held|taken|conflict|conten|wait|block|lock|lost|already|use|again|retry|owned|occupied/i;

/**
 * True if all acquires have the type `ok`, and each client always gets one text that no other client gets. That text must be the client's own
 * name, or there must be too many texts for them to be outcomes.
 */
export function returnsOwners(remarks: Remarks, completions: readonly Remarked[], nameOf: ClientName): boolean {
  const names = new Map<Process, string>();
  for (const completion of completions) {
    const { f, output, saysOk } = completion;
    if (!isAcquire(f) || typeof output !== 'string') continue;
    const { process } = remarks.current(completion);
    if (!saysOk || (names.get(process) ?? output) !== output) return false;
    names.set(process, output);
  }
  if ([...names].every(([process, text]) => nameOf(process) === text)) return true;
  const texts = new Set(names.values());
  return (
    texts.size > mostOutcomes &&
    texts.size === names.size &&
    [...texts].every((text) => wordIn(text) === undefined && !contention.test(text))
  );
}
