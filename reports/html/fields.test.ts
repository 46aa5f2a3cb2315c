import { expect, it } from 'vitest';
import { hostile } from '../test-support/small.ts';
import { fieldTable } from './fields.ts';

const wordsOf = (data: Record<string, unknown>): string =>
  fieldTable(data)
    .toString()
    .replace(/(?:<[^>]*>)+/g, '|');

it('shows objects as fields, lists of objects as tables, and other lists as words', () => {
  expect(wordsOf({ facts: { pausedAt: 2e9, nodes: ['a', 'b'], none: [] } })).toBe(
    '|facts|paused at|2.000 s|nodes|a, b|',
  );
  expect(
    wordsOf({
      proofs: [
        { claim: 'It stood still', holds: true },
        { claim: 'It woke', tookMs: 1400 },
      ],
    }),
  ).toBe('|proofs|claim|holds|took|It stood still|true|It woke|1.4 s|');
});

it('keeps the notation of an operation’s value, and of a list that would be ambiguous', () => {
  expect(wordsOf({ value: { createdAt: 5 } })).toContain('createdAt&quot;:5');
  expect(wordsOf({ keys: ['a, b', 'c'] })).toContain('[&quot;a, b&quot;,');
});

it('counts the rows that it leaves out', () => {
  expect(wordsOf({ rows: Array.from({ length: 32 }, (_, id) => ({ id })) })).toMatch(
    /\|29\|and 2 more in verdict.json\|$/,
  );
});

it('shows nested text as text', () => {
  expect(fieldTable({ a: [{ [hostile]: { [hostile]: [hostile] } }] }).toString()).not.toMatch(/<script|<img/);
});
