/** The main job on a sound pipeline that declares nothing. Only such a run can show a false alarm. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { expect, it } from 'vitest';
import { repeatedFigures } from '../reports/test-support/lanes.ts';
import { copyOfPayouts } from './test-support/examples.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { repairPayouts } from './test-support/repair-payouts.ts';
import { runExpecting } from './test-support/whole-run.ts';

it.runIf(hasOwnNetworksAnd('psql', 'curl'))(
  '`--nemesis all` is valid in two lanes, and its four proofs hold',
  { timeout: 900_000 },
  async () => {
    const directory = copyOfPayouts();
    repairPayouts(directory);
    const run = await runExpecting(
      'valid',
      directory,
      'test --nemesis all --horizon 3s --seed 1 --lanes 2 --json -- sh order.sh',
    );
    expect(run.code, run.stdout).toBe(0);
    const { proofs, coverage, runDirectory } = JSON.parse(run.stdout);
    // A single lost request raises no alarm.
    expect(proofs).toMatchObject([
      ...Array(3).fill({ state: 'held' }),
      { state: expect.stringMatching(/held|in part/) },
    ]);
    const page = readFileSync(path.resolve(directory, runDirectory, 'report.html'), 'utf8');
    for (const id of ['stale-write', 'repeated-call', 'worst-storm', 'dashboard']) expect(page).toContain(`id="${id}"`);
    for (const [thing, figures] of Object.entries(repeatedFigures(page))) expect(figures, thing).toHaveLength(1);
    expect(coverage.faultsOfParts).toContainEqual(expect.objectContaining({ id: expect.stringMatching(/^lane-2\//) }));
    const hit = coverage.entries.flatMap(({ state, nemesis }: Record<string, string>) =>
      state === 'hit' ? nemesis : [],
    );
    expect(new Set(hit)).toEqual(
      new Set(['lost-response', 'lost-request', 'double-click', 'pause-leader', 'retry-storm', 'kill', 'job-error']),
    );
  },
);
