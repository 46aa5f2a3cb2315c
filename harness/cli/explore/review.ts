/**
 * `--review`: asks a person about each open question and finding. The answers go into the accept file.
 */

import { createInterface } from 'node:readline';
import { type Ending, type Exploration, endingKinds } from '../../../core/evidence/exploration.ts';
import { hasMask } from '../../../core/secrets/index.ts';
import { escapeLine } from '../../../reports/index.ts';
import { addRuling, readRulings } from '../../baseline/index.ts';
import { canRejudge, explorationOf, type Log, rejudge } from '../../explore/index.ts';
import type { RunIo } from '../../run/index.ts';
import { mattersIn } from './matters.ts';

/** Resolves with `undefined` at the end of the input. */
type Ask = (question: string, isAnswer: (line: string) => boolean) => Promise<string | undefined>;

export async function review(log: Log, file: string, io: RunIo): Promise<void> {
  const terminal = createInterface({ input: process.stdin, terminal: false, signal: io.signal });
  const lines = terminal[Symbol.asyncIterator]();
  const ask: Ask = async (question, isAnswer) => {
    for (;;) {
      io.stderr(question);
      const { value, done } = await lines.next();
      if (done) return undefined;
      if (isAnswer(value.trim())) return value.trim();
    }
  };
  const skipped = new Set<string>();
  let written = 0;
  for (;;) {
    const matter = mattersIn(judgedNow(log, file)).find(({ id }) => !skipped.has(id));
    if (matter === undefined) break;
    io.stderr(`\n${matter.lines.map(escapeLine).join('\n')}\n`);
    const labels = [...matter.choices.values()].map(({ label }) => escapeLine(label));
    const choice = await ask(
      `${[...labels, '[s]kip'].join(', ')}? `,
      (line) => line === 's' || matter.choices.has(line),
    );
    const chosen = matter.choices.get(choice ?? '');
    // After a table is ignored, the finding may be left with other differences.
    if (!chosen?.rulings.every((one) => 'part' in one && one.part === 'ignore')) skipped.add(matter.id);
    if (choice === 's') continue;
    const because = chosen && (await ask('Because: ', (line) => line !== ''));
    if (chosen === undefined || because === undefined) break;
    for (const ruling of chosen.rulings) addRuling(file, ruling, because);
    written += 1;
  }
  terminal.close();
  const next = canRejudge(explorationOf(log)) ? 'Commit it.' : 'Commit it, and explore again.';
  io.stderr(written === 0 ? `\nNothing was added to ${file}.\n` : `\nAdded ${written} to ${file}. ${next}\n`);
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
