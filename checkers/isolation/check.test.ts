import { describe, expect, it } from 'vitest';
import { EntryReader } from '../../core/formats/transactions/entries.ts';
import type { TransactionTable } from '../../core/history/transactions/table.ts';
import { limits } from '../linearizable/test-support/budgets.ts';
import { checkIsolation } from './check.ts';
import type { Level } from './levels.ts';

/** Each line is `<process> <type> <value as EDN>`. */
function tableOf(text: string): TransactionTable {
  const lines = text
    .trim()
    .split(/\s*\n\s*/)
    .map((line) => {
      const [, process, type, value] = /^\s*(\d+) (\w+) (.*)$/.exec(line) ?? [];
      return `{:process ${process}, :type :${type}, :f :txn, :value ${value}}`;
    });
  const bytes = Buffer.from(`${lines.join('\n')}\n\0`);
  const reader = new EntryReader(false);
  reader.read(bytes, bytes.length - 1, true);
  return reader.recorder.table;
}

const check = (text: string, promised?: Level) =>
  checkIsolation(tableOf(text), { limits, ...(promised === undefined ? {} : { promised }) });

const writeSkew = `
  0 invoke [[:r :alice nil] [:append :bob 1]]
  1 invoke [[:r :bob nil] [:append :alice 2]]
  0 ok [[:r :alice []] [:append :bob 1]]
  1 ok [[:r :bob []] [:append :alice 2]]`;

describe('an isolation check', () => {
  it('judges the level that was promised, and names the strongest that hold', () => {
    expect(check(writeSkew)).toMatchObject({
      verdict: 'invalid',
      promised: 'strict-serializable',
      strongest: ['strong-snapshot-isolation'],
    });
    expect(check(writeSkew, 'snapshot-isolation')).toMatchObject({ verdict: 'valid' });
  });

  it('explains a write skew by who did not see what', () => {
    const [anomaly] = check(writeSkew).anomalies;
    expect(anomaly).toMatchObject({
      name: 'G2-item',
      title: 'write skew (G2-item)',
      transactions: 2,
      breaks: ['serializable'],
    });
    expect(anomaly?.explanation.steps.map(({ reason }) => reason)).toEqual([
      'T1 read alice and got [], without the 2 that T2 appended.',
      'T2 read bob and got [], without the 1 that T1 appended.',
    ]);
  });

  it('finds no snapshots for appends whose order no read shows, though no cycle of known steps forbids them', () => {
    const { levels, anomalies } = check(`
      0 invoke [[:r :x nil] [:append :y 1] [:append :z 1]]
      1 invoke [[:r :y nil] [:append :x 1] [:append :z 2]]
      0 ok [[:r :x []] [:append :y 1] [:append :z 1]]
      1 ok [[:r :y []] [:append :x 1] [:append :z 2]]`);
    expect(levels['snapshot-isolation'].state).toBe('broken');
    expect(anomalies.map(({ name }) => name)).toContain('write-conflict');
  });

  it('counts a transaction without a known outcome once a committed one read its write, and no edge of time leaves it', () => {
    const late = `
      0 invoke [[:append :x 1]]
      0 info nil
      1 invoke [[:r :x nil]]
      1 ok [[:r :x []]]
      2 invoke [[:r :x nil]]`;
    expect(check(`${late}\n2 ok [[:r :x [1]]]`).verdict).toBe('valid');
    expect(check(`${late.replace('0 info nil', '0 ok [[:append :x 1]]')}\n2 ok [[:r :x [1]]]`).verdict).toBe('invalid');
  });

  it('counts what a transaction without a known outcome read, once it is known to have committed', () => {
    const { levels } = check(`
      0 invoke [[:append :x 1] [:r :y nil]]
      1 invoke [[:append :y 1] [:r :x nil]]
      0 info [[:append :x 1] [:r :y [1]]]
      1 ok [[:append :y 1] [:r :x [1]]]`);
    expect(levels['read-committed'].state).toBe('broken');
  });

  it('lets the next transaction of a client come before one whose outcome is not known', () => {
    const { levels } = check(`
      0 invoke [[:append :x 1]]
      0 info nil
      0 invoke [[:r :x nil]]
      0 ok [[:r :x []]]
      1 invoke [[:r :x nil]]
      1 ok [[:r :x [1]]]`);
    expect(levels['strict-serializable'].state).toBe('holds');
  });

  it.each([
    ['lists', '0 invoke [[:r :x nil] [:append :x 1]]\n0 ok [[:r :x [1]] [:append :x 1]]'],
    ['registers', '0 invoke [[:r :x nil] [:w :x 1]]\n0 ok [[:r :x 1] [:w :x 1]]'],
  ])('finds a transaction on %s that saw its own later write', (_, text) => {
    expect(check(text).anomalies.map(({ name }) => name)).toContain('future-read');
  });

  it('is unknown if no two transactions used the same key', () => {
    expect(check('0 invoke [[:append :x 1]]\n0 ok [[:append :x 1]]')).toMatchObject({
      verdict: 'unknown',
      summary: expect.stringContaining('no two transactions used the same key'),
    });
  });

  it('names a value that was appended twice, and still judges the other keys', () => {
    const twice = `
      5 invoke [[:append :z 7]]
      5 ok [[:append :z 7]]
      5 invoke [[:append :z 7]]
      5 ok [[:append :z 7]]`;
    const broken = check(`${writeSkew}\n${twice}`);
    expect(broken.verdict).toBe('invalid');
    expect(broken.notes).toEqual([expect.stringMatching(/^line 7: 7 was written to z a second time, after line 5/)]);
    expect(check(twice).verdict).toBe('unknown');
  });

  it('names a value that nobody wrote, and then says of no level that it holds', () => {
    const { verdict, notes, strongest } = check(`
      0 invoke [[:append :x 1]]
      0 ok [[:append :x 1]]
      1 invoke [[:r :x nil]]
      1 ok [[:r :x [1 9]]]`);
    expect(verdict).toBe('unknown');
    expect(strongest).toEqual([]);
    expect(notes).toEqual(['line 3: a read of x returned 9, which nobody wrote']);
  });

  it('names a client whose transactions overlap, and still judges them', () => {
    const { verdict, notes } = check(`
      0 invoke [[:append :x 1]]
      0 invoke [[:append :x 2]]
      0 ok [[:append :x 2]]
      0 ok [[:append :x 1]]
      1 invoke [[:r :x nil]]
      1 ok [[:r :x [2 1]]]`);
    expect(verdict).toBe('valid');
    expect(notes).toEqual([
      expect.stringMatching(/^line 2: process 0 began a transaction before its previous one \(line 1\) had ended/),
    ]);
  });

  it('judges only one model where a file mixes two, and names the line', () => {
    const { verdict, notes } = check(`${writeSkew}\n3 invoke [[:w :q 1]]\n3 ok [[:w :q 1]]`, 'snapshot-isolation');
    expect(verdict).toBe('unknown');
    expect(notes).toEqual([expect.stringMatching(/^line 5: the history has operations on lists/)]);
  });

  it('keeps keys with contradictory reads out of all other conclusions', () => {
    const { levels, anomalies } = check(`
      0 invoke [[:append :x 1]]
      1 invoke [[:append :x 2]]
      0 ok [[:append :x 1]]
      1 ok [[:append :x 2]]
      2 invoke [[:r :x nil]]
      2 ok [[:r :x [1 2]]]
      3 invoke [[:r :x nil]]
      3 ok [[:r :x [2 1]]]`);
    expect(anomalies.map(({ name }) => name)).toEqual(['incompatible-order']);
    expect(levels['read-uncommitted'].state).toBe('broken');
  });
});
