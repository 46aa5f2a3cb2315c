/**
 * Tells whether the texts that acquires return name the owners of the lock, such as "alice". Other texts may say that
 * the lock was refused.
 */
import type { Process } from '../../history/operation.ts';
import type { Remarked, Remarks } from './remarks.ts';
import { longestRead, wordIn } from './result-words.ts';
import { isAcquire } from './unused-flags.ts';

/** The clients that have a name in the file, and not a number. */
export type NamedClients = ReadonlyMap<string, Process>;

/** A lock may have a word each for yes, no and perhaps. In a short history, each client may get another one of them. */
const mostOutcomes = 3;

const contention =
  /\b(?:no|nope|not)\b|busy|held|taken|conflict|conten|wait|block|lock|lost|already|use|again|retry|owned|occupied/i;

/**
 * True if all acquires have the type `ok`, and each client always gets one text that no other client gets. That text
 * must be the client's own name, or there must be too many texts for them to be outcomes.
 */
export function returnsOwners(remarks: Remarks, completions: readonly Remarked[], clients: NamedClients): boolean {
  const names = new Map<Process, string>();
  for (const completion of completions) {
    const { f, output, saysOk } = completion;
    if (!isAcquire(f) || typeof output !== 'string') continue;
    const { process } = remarks.current(completion);
    if (!saysOk || (names.get(process) ?? output) !== output) return false;
    names.set(process, output);
  }
  if ([...names].every(([process, text]) => clients.get(text) === process)) return true;
  const texts = new Set(names.values());
  return (
    texts.size > mostOutcomes &&
    texts.size === names.size &&
    [...texts].every((text) => wordIn(text) === undefined && !contention.test(text))
  );
}

const heldElsewhere = /held|busy|taken|owned|occupied|already|in use|locked.by/i;

/**
 * True if an acquire of this process may answer that another client has the lock. Otherwise a text with digits would
 * count as a token.
 */
export function namesOtherHolder(text: string, process: Process, clients: NamedClients): boolean {
  return (clients.get(text) ?? process) !== process || heldElsewhere.test(text.slice(0, longestRead));
}
