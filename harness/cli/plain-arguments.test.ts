import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { CommandDescription } from './command.ts';
import { parseArguments } from './parser.ts';
import { parsePlainArguments } from './plain-arguments.ts';

const flags: CommandDescription['flags'] = [
  { name: 'time', group: 'Load', kind: 'value', description: 'How long' },
  { name: 'add-reporter', group: 'Results', kind: 'list', description: 'Which' },
  { name: 'json', group: 'Results', kind: 'switch', description: 'Whether' },
];
const commands = ['', '<run>', '[file]', '[runs..]'].map((positionals, index) => ({
  name: ['test', 'report', 'init', 'compare'][index] as string,
  positionals,
  summary: 'Does something.',
  flags,
  examples: [],
}));

const word = fc.oneof(
  fc.constantFrom(
    '--time',
    '--json',
    '--add-reporter',
    '--time=3',
    '--time=',
    '--json=true',
    '--no-json',
    '--jsno',
    '--time=a=b',
    '--help',
  ),
  fc.constantFrom(
    'test',
    'report',
    '5',
    '007',
    '-5',
    '-',
    '--',
    '-t',
    'true',
    'false',
    '',
    '"a"',
    "'a'",
    "a'b",
    'a b',
    'x.jsonl',
    '{"x":0}',
    '1e3',
  ),
  fc.constantFrom(
    '__proto__',
    'constructor',
    '--constructor',
    '--time=true',
    '--time="a"',
    '--add-reporter=a,b',
    'a=b',
    'é',
    'a\nb',
    '$0',
    '_',
  ),
);
const line = fc
  .tuple(fc.constantFrom('test', 'report', 'init', 'compare'), fc.array(word, { maxLength: 5 }))
  .map(([first, rest]) => [first, ...rest]);

it('reads plain lines like yargs does, and leaves all others to it', async () => {
  let plain = 0;
  await fc.assert(
    fc.property(line, async (words) => {
      const parsed = parsePlainArguments(words, commands);
      if (parsed === undefined) return;
      plain++;
      expect(parsed).toEqual(await parseArguments(words, commands));
    }),
    { numRuns: 200, examples: [[['report', '--json', 'true']], [['compare', '--json', 'false', 'a']]] },
  );
  expect(plain).toBeGreaterThan(30);
});

it('takes what people type most', () => {
  const parse = (text: string) => parsePlainArguments(text.split(' '), commands)?.args;
  expect(parse('report runs/latest --json')).toMatchObject({ run: 'runs/latest', json: true });
  expect(parse('test --time 30s --add-reporter=html')).toMatchObject({ time: '30s', 'add-reporter': 'html' });
});
