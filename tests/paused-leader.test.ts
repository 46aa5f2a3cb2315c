/**
 * Runs the most important fault with real processes: a paused leader's writes arrive late, and the verdict says if a
 * replica accepted one.
 */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SignalSample } from '../core/evidence/index.ts';
import { readJsonLines } from '../core/history/index.ts';
import { alertsFiring, hasPromtool, seriesOf } from './test-support/promtool.ts';
import {
  type FinishedRun,
  nodesLeft,
  readTrafficOf,
  runExpecting,
  temporaryDirectory,
} from './test-support/whole-run.ts';

const directory = temporaryDirectory();
afterAll(() => directory.remove());

// CI also runs this fault without restarts. Here the replicas are restarted, so each must have stored the highest
// fencing token on its disk.
describe('pause-leader against the reference pipeline, with a restart of every replica before the stale writes arrive', () => {
  let run: FinishedRun;
  // At the usual rate, a slow machine serves too few operations before the fault for a baseline of the signals. The
  // window for that baseline grows with `--time`.
  beforeAll(async () => {
    run = await runExpecting(
      'valid',
      directory.path,
      'test --nemesis pause-leader:restartReplicas=true --rate 5 --time 30 --seed 11 --json',
    );
  }, 240_000);

  it('is valid, and exercises every property that the fault is meant to test', () => {
    const { verdict, summary } = run.report();
    expect({ code: run.code, verdict, summary }).toEqual({
      code: 0,
      verdict: 'valid',
      summary: expect.stringMatching(/^Every property/),
    });
    expect(Object.keys(run.report().checkers)).toEqual(
      expect.arrayContaining(['fencing', 'saga', 'acknowledged-loss', 'efficacy', 'stats']),
    );
  });

  it('makes a stale write physically arrive at every replica, and each replica refuse it', () => {
    const stale = readTrafficOf(run.report().runDirectory).filter(
      (record) => record.faults.includes('held') && record.forwardedAt !== undefined,
    );
    expect([...new Set(stale.map((record) => record.to))].sort()).toEqual(['replica-1', 'replica-2', 'replica-3']);
    expect([...new Set(stale.map((record) => `${record.status} ${record.problem}`))]).toEqual(['412 fenced']);
  });

  it("leaves a report that shows the rejected token beside the successor's state", () => {
    const html = readFileSync(path.join(run.report().runDirectory, 'report.html'), 'utf8');
    expect(html).toContain('fence.rejected');
    expect(html).toMatch(/Holds the successor(&#39;|’|')s state/);
  });

  it('leaves a report that says which signal told first', () => {
    expect(readFileSync(path.join(run.report().runDirectory, 'report.html'), 'utf8')).toContain(
      'Which signal tells first?',
    );
  });

  it.runIf(hasPromtool())(
    'fires the alerts NodeSilent and StaleWritesRefused, and fires DuplicateEffects only after a duplicate effect',
    async () => {
      const { values: samples } = await readJsonLines(
        path.join(run.report().runDirectory, 'signals.jsonl'),
        (line) => line as SignalSample,
      );
      const firingOn = (recorded: readonly SignalSample[]): readonly string[] => {
        const { series, seconds } = seriesOf(recorded);
        return [...alertsFiring(series, seconds)];
      };
      const firing = firingOn(samples);
      expect(firing).toEqual(expect.arrayContaining(['NodeSilent', 'StaleWritesRefused']));
      expect(firing).not.toContain('DuplicateEffects');
      const isCount = ({ name, node }: SignalSample): boolean =>
        name === 'duplicate_effects_total' && node === 'payment-1';
      const lastAt = samples.filter(isCount).at(-1)?.time;
      const seeded = samples.map((sample) =>
        isCount(sample) && sample.time === lastAt ? { ...sample, value: 1 } : sample,
      );
      expect(firingOn(seeded)).toContain('DuplicateEffects');
    },
  );

  it('leaves no process behind', () => {
    expect(nodesLeft(directory.path)).toEqual([]);
  });
});
