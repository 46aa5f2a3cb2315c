/** A question with numbered answers. Only a person is asked: a script would wait for ever. */
import { createInterface } from 'node:readline';
import { tableText } from '../../core/util/table.ts';
import { UsageError } from '../config/index.ts';
import type { LightContext } from './command.ts';

/** Resolves with the name of a choice. The first is the default. */
export async function choose(
  question: string,
  choices: readonly (readonly [name: string, description: string])[],
  io: LightContext['io'],
): Promise<string> {
  const names = choices.map(([name]) => name);
  const [first = ''] = names;
  if (names.length < 2 || !io.isTty || !process.stdin.isTTY) return first;
  const rows = choices.map((choice, at) => [String(at + 1), ...choice]);
  io.stderr(`${question}\n${tableText(rows, { indent: '  ' })}`);
  const prompt = 'Number or name [1]: ';
  const terminal = createInterface({ input: process.stdin, output: process.stderr, prompt, signal: io.signal });
  try {
    terminal.prompt();
    for await (const line of terminal) {
      const answer = line.trim() || first;
      const name = names.includes(answer) ? answer : names[Number(answer) - 1];
      if (name !== undefined) return name;
      io.stderr(`Expected 1 to ${names.length}, or one of these names.\n`);
      terminal.prompt();
    }
  } finally {
    terminal.close();
  }
  // Ctrl-C or Ctrl-D.
  io.stderr('\n');
  throw new UsageError({
    code: 'invalid-value',
    happened: 'nothing was chosen',
    expected: `one of ${names.join(', ')}`,
  });
}
