import { expect, it } from 'vitest';
import { parseYaml, plainDataOf } from './parse-yaml.ts';

const doubling = Array.from({ length: 40 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]\n`).join('');

it.each([
  [/keys must be unique at line 3, column 3/, 'a:\n  b: 1\n  b: 2'],
  [/no anchor &b before its alias at line 1/, 'a: *b'],
  [/aliases expand to more than/, `a0: &a0 1\n${doubling}`],
  [/aliases expand to more than/, 'a: &a [*a]'],
  [/more than 10000 aliases/, `a: &a 1\nb: [${'*a,'.repeat(10_001)}]`],
  [/at line 2/, 'a: [1]\n b: [2'],
])('refuses with %s', (message, text) => {
  expect(() => parseYaml(text)).toThrow(message);
});

it('allows the same key in two mappings, and a key that is merged too', () => {
  const document = parseYaml('a: &a { k: 1, l: 1 }\nb: { <<: *a, k: 2 }', { merge: true });
  expect(plainDataOf(document)).toEqual({ a: { k: 1, l: 1 }, b: { k: 2, l: 1 } });
});
