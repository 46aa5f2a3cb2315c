/**
 * Compares the checker with a search by brute force, on small random histories. ISOLATION_HISTORIES says how many; the default is a quick
 * share.
 */
import { describe, expect, it } from 'vitest';
import { randomFrom } from '../linearizable/test-support/random-history.ts';
import { checkIsolation } from './check.ts';
import { levels } from './levels.ts';
import { oracle } from './test-support/oracle.ts';
import { smallHistory, tableOf } from './test-support/small-history.ts';

const histories = Number(process.env['ISOLATION_HISTORIES'] ?? 1_500);
const limits = { timeMs: 60_000, memoryBytes: 1e9 };

describe.each(['list-append', 'rw-register'] as const)('small histories of %s', (model) => {
  it('get the levels that a search through all orders finds', () => {
    const counts = new Map(levels.map((level) => [level, { holds: 0, broken: 0 }]));
    for (let seed = 0; seed < histories; seed++) {
      const history = smallHistory(randomFrom(seed), model, 2 + (seed % 4));
      const result = checkIsolation(tableOf(history), { limits });
      const truth = oracle(history);
      for (const level of levels) {
        const finding = result.levels[level];
        if (finding.state === 'unknown') {
          // Nothing so small is too much work.
          expect(finding.reason, `seed ${seed}, ${level}`).toContain('no two transactions used the same key');
          continue;
        }
        expect(finding.state, `seed ${seed}, ${level}: ${JSON.stringify(history.transactions)}`).toBe(truth[level] ? 'holds' : 'broken');
        (counts.get(level) as { holds: number; broken: number })[finding.state]++;
      }
      if (result.verdict === 'invalid') expect(result.anomalies.length, `seed ${seed} has an explanation`).toBeGreaterThan(0);
    }
    for (const [level, { holds, broken }] of counts) {
      expect(holds, level).toBeGreaterThan(histories / 4);
      // Reads of registers don't show the order of writes, so nothing can break the weakest level.
      if (model === 'list-append' || level !== 'read-uncommitted') expect(broken, level).toBeGreaterThan(histories / 150);
    }
  });
});

describe('what a database with snapshots did', () => {
  it('keeps snapshot isolation, and mostly is not serializable', () => {
    let broken = 0;
    for (let seed = 0; seed < 30; seed++) {
      const { levels: found } = checkIsolation(tableOf(smallHistory(randomFrom(seed), 'list-append', 400, true)), { limits });
      expect(found['strong-snapshot-isolation'].state, `seed ${seed}`).toBe('holds');
      if (found.serializable.state === 'broken') broken++;
    }
    expect(broken).toBeGreaterThan(15);
  });

  it('is never called invalid on registers, even if there is no time to find an order', () => {
    for (let seed = 0; seed < 8; seed++) {
      const table = tableOf(smallHistory(randomFrom(seed), 'rw-register', 200, true));
      const { levels: found } = checkIsolation(table, { limits: { ...limits, timeMs: 200 } });
      expect(found['strong-snapshot-isolation'].state, `seed ${seed}`).not.toBe('broken');
    }
  });
});
