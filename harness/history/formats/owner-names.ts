/** Tells whether the texts that acquires return name the owners of the lock, such as "alice". Other texts may say that the lock was refused. */
import type { Remarked, Remarks } from './remarks.ts';
import { wordIn } from './result-words.ts';
import { isAcquire } from './unused-flags.ts';

/** In a short history, each client may also get another word for its outcome. */
const contention = /\b(?:no|nope|not)\b|busy|held|taken|conflict|conten|wait|block|lock|lost|already|use|again|retry|owned|occupied/i;

/** True if all acquires have the type `ok`, and several clients each have one text that no other client has. */
export function returnsOwners(remarks: Remarks, completions: readonly Remarked[]): boolean {
  const names = new Map<unknown, string>();
  for (const completion of completions) {
    const { f, output, saysOk } = completion;
    if (!isAcquire(f) || typeof output !== 'string') continue;
    const { process } = remarks.current(completion);
    if (!saysOk || (names.get(process) ?? output) !== output) return false;
    names.set(process, output);
  }
  const texts = new Set(names.values());
  return texts.size > 1 && texts.size === names.size && [...texts].every((text) => wordIn(text) === undefined && !contention.test(text));
}
