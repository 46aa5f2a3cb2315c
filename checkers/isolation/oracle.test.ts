/** Compares the checker with a search by brute force, on small random histories. */
import { describe, expect, it } from 'vitest';
import { cases } from '../../tests/test-support/cases.ts';
import { limits } from '../linearizable/test-support/budgets.ts';
import { expectOften } from '../linearizable/test-support/often.ts';
import { randomFrom } from '../linearizable/test-support/random-history.ts';
import { checkIsolation } from './check.ts';
import { levels } from './levels.ts';
import { oracle } from './test-support/oracle.ts';
import { smallHistory, tableOf } from './test-support/small-history.ts';

describe.each(['list-append', 'rw-register'] as const)('small histories of %s', (model) => {
  it('get the levels that a search through all orders finds', () => {
    const counts = new Map(levels.map((level) => [level, { holds: 0, broken: 0 }]));
    const seeds = cases(1_500);
    for (const seed of seeds) {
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
        expect(finding.state, `seed ${seed}, ${level}: ${JSON.stringify(history.transactions)}`).toBe(
          truth[level] ? 'holds' : 'broken',
        );
        (counts.get(level) as { holds: number; broken: number })[finding.state]++;
      }
      if (result.verdict === 'invalid')
        expect(result.anomalies.length, `seed ${seed} has an explanation`).toBeGreaterThan(0);
    }
    for (const [level, { holds, broken }] of counts) {
      expectOften(holds, seeds.length / 4, level);
      // Reads of registers don't show the order of writes, so nothing can break the weakest level.
      if (model === 'list-append' || level !== 'read-uncommitted') expectOften(broken, seeds.length / 150, level);
    }
  });
});

describe('what a database with snapshots did', () => {
  it('keeps snapshot isolation, and mostly is not serializable', () => {
    let broken = 0;
    const seeds = cases(30);
    for (const seed of seeds) {
      const { levels: found } = checkIsolation(tableOf(smallHistory(randomFrom(seed), 'list-append', 400, true)), {
        limits,
      });
      expect(found['strong-snapshot-isolation'].state, `seed ${seed}`).toBe('holds');
      if (found.serializable.state === 'broken') broken++;
    }
    expectOften(broken, seeds.length / 2);
  });

  it('is never called invalid on registers, even if there is no time to find an order', () => {
    for (const seed of cases(8)) {
      const table = tableOf(smallHistory(randomFrom(seed), 'rw-register', 200, true));
      const { levels: found } = checkIsolation(table, { limits: { ...limits, timeMs: 200 } });
      expect(found['strong-snapshot-isolation'].state, `seed ${seed}`).not.toBe('broken');
    }
  });
});
