/** `--review`: asks a person about each open ending, and writes the answers into the accept file. */

import { createInterface } from 'node:readline';
import { type Ending, type Exploration, endingKinds } from '../../../core/evidence/exploration.ts';
import { hasMask } from '../../../core/secrets/index.ts';
import { addRuling, readRulings } from '../../explore/endings/accept-file.ts';
import type { RunIo } from '../../run/io.ts';

export async function review({ endings, trials }: Exploration, file: string, io: RunIo): Promise<void> {
  const terminal = createInterface({ input: process.stdin, terminal: false, signal: io.signal });
  const lines = terminal[Symbol.asyncIterator]();
  /** Resolves with `undefined` at the end of the input. */
  const ask = async (question: string, isAnswer: (line: string) => boolean): Promise<string | undefined> => {
    for (;;) {
      io.stderr(question);
      const { value, done } = await lines.next();
      if (done) return undefined;
      if (isAnswer(value.trim())) return value.trim();
    }
  };
  let written = 0;
  const queue = [...endings];
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) {
    const ending = stillOpen(next, file);
    if (ending === undefined) continue;
    const causes = trials.find(({ name }) => name === ending.trial)?.failures.map(({ inWords }) => inWords) ?? [];
    const marked = (mark: string, effects: readonly string[]): string =>
      effects.map((line) => `  ${mark} ${line}\n`).join('');
    io.stderr(
      `\n${ending.kind.toUpperCase()} in ${ending.journey}, when ${causes.join(', and ')}.\nTold: ${ending.steps.join('; ')}\n`,
    );
    io.stderr(marked(' ', ending.same) + marked('-', ending.without) + marked('+', ending.with));
    // A ruling is on the ending, so it holds for these too.
    for (const { name, endings: ids } of trials)
      if (name !== ending.trial && ids.includes(ending.id)) io.stderr(`Also after ${name}\n`);
    const choices = [
      '[a]ccept',
      '[r]eject',
      ...ending.ignorable.map((table, at) => `[${at + 1}] ignore ${table}`),
      '[s]kip',
    ];
    const choice = await ask(`${choices.join(', ')}? `, (line) => choices.some((one) => one.startsWith(`[${line}]`)));
    if (choice === 's') continue;
    const because = choice && (await ask('Because: ', (line) => line !== ''));
    if (because === undefined) break;
    const ignore = ending.ignorable[Number(choice) - 1];
    addRuling(
      file,
      ignore === undefined ? { list: choice === 'a' ? 'accept' : 'reject', ending } : { ignore },
      because,
    );
    if (ignore !== undefined) queue.unshift(next);
    written += 1;
  }
  terminal.close();
  io.stderr(
    written === 0
      ? `\nNothing was added to ${file}.\n`
      : `\nAdded ${written} to ${file}. Commit it, and explore again.\n`,
  );
}

/** Without the tables that are ignored by now. */
function stillOpen(ending: Ending, file: string): Ending | undefined {
  const { isIgnored, rulingOn } = readRulings(file);
  const kept = (lines: readonly string[]): readonly string[] =>
    lines.filter((line) => !isIgnored(line.split(' ')[0] ?? ''));
  const rest = {
    ...ending,
    same: kept(ending.same),
    with: kept(ending.with),
    without: kept(ending.without),
    ignorable: kept(ending.ignorable),
  };
  const size = (one: Ending): number => one.with.length + one.without.length;
  const isCured =
    size(ending) > 0 && size(rest) === 0 && ending.told !== 'another answer' && !endingKinds[ending.kind].needsName;
  // Its entry may have a secret in clear, which the stored ending no longer has.
  const isRuled = ending.ruling !== undefined && [...ending.with, ...ending.without].some(hasMask);
  return ending.acceptance === undefined || isCured || isRuled || rulingOn(rest) !== undefined ? undefined : rest;
}
