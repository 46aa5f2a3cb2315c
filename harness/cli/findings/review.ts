/** What a person says of findings: `--review` writes the accept file, and `--record-known` the known file. */
import { createInterface } from 'node:readline';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import { counted } from '../../../core/util/counted.ts';
import { escapeLine } from '../../../reports/index.ts';
import { addRuling, knownFileOf, recordKnown } from '../../rulings/index.ts';
import type { RunIo } from '../../runs/index.ts';
import { mattersIn } from './matters.ts';

/** Resolves with `undefined` at the end of the input. */
type Ask = (question: string, isAnswer: (line: string) => boolean) => Promise<string | undefined>;

/** `judge` is called after each answer, which may dissolve other findings. */
export async function askAbout(judge: () => Exploration, file: string, io: RunIo): Promise<void> {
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
    const matter = mattersIn(judge()).find(({ id }) => !skipped.has(id));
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
  io.stderr(written === 0 ? `\nNothing was added to ${file}.\n` : `\nAdded ${written} to ${file}. Commit it.\n`);
}

export function recordAsKnown(judged: Exploration, io: RunIo): void {
  const file = knownFileOf(judged.acceptFile);
  const added = counted`${recordKnown(file, judged)} entr[y|ies]`;
  io.stderr(`${added} added to ${file}. Each has room for a reason or a link. Commit the file.\n`);
}
