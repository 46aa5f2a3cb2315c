/** `--review` of an exploration, which an earlier version may have stored. */
import { type Ending, type Exploration, endingKinds } from '../../../core/evidence/exploration.ts';
import { hasMask } from '../../../core/secrets/index.ts';
import { readRulings } from '../../baseline/index.ts';
import type { RunIo } from '../../run/index.ts';
import { canRejudge, explorationOf, type Log, rejudge } from '../../scheduler/index.ts';
import { askAbout } from '../findings/review.ts';

export function review(log: Log, file: string, io: RunIo): Promise<void> {
  const next = canRejudge(explorationOf(log)) ? undefined : 'Commit it, and explore again.';
  return askAbout(() => judgedNow(log, file), file, io, next);
}

/** By the accept file as it is now. */
function judgedNow(log: Log, file: string): Exploration {
  const stored = explorationOf(log);
  return canRejudge(stored) ? explorationOf(rejudge(log, readRulings(file), file)) : withOlderEndings(stored, file);
}

/** An older run can't be judged again, so its endings only lose the tables that are ignored by now. */
function withOlderEndings(stored: Exploration, file: string): Exploration {
  const { isIgnored, rulingOn } = readRulings(file);
  const kept = (lines: readonly string[]): readonly string[] =>
    lines.filter((line) => !isIgnored(line.split(' ')[0] ?? ''));
  const size = (one: Ending): number => one.with.length + one.without.length;
  const endings = stored.endings.flatMap(({ ruling, ...ending }) => {
    const [same, more, without, ignorable] = [ending.same, ending.with, ending.without, ending.ignorable].map(kept);
    const rest = { ...ending, same, with: more, without, ignorable } as Ending;
    const isCured =
      size(ending) > 0 && size(rest) === 0 && ending.told !== 'another answer' && !endingKinds[ending.kind].needsName;
    // Its entry may have a secret in clear, which the stored ending no longer has.
    const isRuled = ruling !== undefined && [...ending.with, ...ending.without].some(hasMask);
    return isCured || isRuled || rulingOn(rest) !== undefined ? [] : rest;
  });
  return { ...stored, endings };
}
