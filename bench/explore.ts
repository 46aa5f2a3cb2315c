/**
 * Measures the seconds of trials until `harness explore` first shows each mistake of the order service, its trials a
 * second, and the share of them that reach their seam. Beside it, one run of `random-pair` on each mistake: a pair
 * counts as a trial, and findings come only when the load has ended. It needs what examples/order-service needs.
 *
 * The rows `seeded` compare a trial beside a million rows in 300 tables with one on the same tables without rows. The
 * rows `sound` tell what races add to an exploration, and `planted races` compares their schedules with `Promise.all`.
 *
 * Try it: npm run bench:explore, or only the rows with a text in their name: npm run bench:explore -- OUTBOX
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { explore, run } from 'seamproof';
import { breaksPromise, type Exploration } from '../core/evidence/exploration.ts';
import { measureRaces } from './explore/races.ts';

interface Measured {
  readonly verdict: string;
  readonly trials: number;
  readonly reached: number;
  /** Absent: most of the time went into confirming a finding. */
  readonly trialsMs: number | undefined;
  readonly foundAfterMs: number | undefined;
}

const target = new URL('../examples/order-service/target.ts', import.meta.url);
const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-explore-'));
const loadSeconds = 60;
const rounded = (value: number): number => Number(value.toPrecision(3));

async function byExploring(targetOption: string, explored = target, skip: readonly string[] = []): Promise<Measured> {
  const { verdict, runDirectory } = await explore({
    target: explored,
    runsDirectory,
    targetOption,
    skip: ['kill-broker', ...skip],
    failFast: true,
  });
  const { trials, endings, trialsMs } = JSON.parse(
    readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'),
  ) as Exploration;
  const sum = (count: 'tries' | 'reached'): number => trials.reduce((all, trial) => all + trial[count], 0);
  const [foundAfterMs] = endings
    .filter(breaksPromise)
    .map((one) => one.foundAfterMs)
    .sort((a, b) => a - b);
  return {
    verdict,
    trials: sum('tries'),
    reached: sum('reached'),
    trialsMs: foundAfterMs === undefined ? trialsMs : undefined,
    foundAfterMs,
  };
}

async function byRandomPairs(targetOption: string): Promise<Measured> {
  const { verdict, checkers } = await run({
    target,
    runsDirectory,
    targetOption,
    nemesis: 'random-pair',
    nemesisInterval: '500ms',
    time: loadSeconds,
    seed: 1,
  });
  const picks = checkers['efficacy']?.evidence.filter(({ summary }) => /^random-pair-\d+-request /.test(summary)) ?? [];
  const reached = picks.filter(({ kind }) => kind === 'proof').length;
  const trialsMs = loadSeconds * 1000;
  return {
    verdict,
    trials: picks.length,
    reached,
    trialsMs,
    foundAfterMs: verdict === 'invalid' ? trialsMs : undefined,
  };
}

const [sound, withoutRaces, planted] = ['explore, sound', 'explore, sound, --skip race', 'planted races'];
const cases = new Map([
  [sound, () => byExploring('OUTBOX=on')],
  [withoutRaces, () => byExploring('OUTBOX=on', target, ['race'])],
]);
for (const mistake of ['PAYMENT_KEYS=off', 'OUTBOX=off', 'EVENT_IDS=off']) {
  cases.set(`explore, ${mistake}`, () => byExploring(mistake));
  cases.set(`random-pair, ${mistake}`, () => byRandomPairs(mistake));
}
const seeded = new URL('explore/target.ts', import.meta.url);
const [empty, large] = ['seeded, no rows', 'seeded, a million rows'];
cases.set(empty, () => byExploring('ROWS=0', seeded));
cases.set(large, () => byExploring('ROWS=3334', seeded));

const [trialMs, wholeMs] = [new Map<string, number>(), new Map<string, number>()];
const rows: Record<string, object> = {};
try {
  const isChosen = (name: string): boolean => name.includes(process.argv[2] ?? '');
  const names = [...cases.keys(), planted];
  if (!names.some(isChosen)) throw new Error(`expected a part of one of these names: ${names.join('; ')}`);
  for (const [name, measure] of [...cases].filter(([one]) => isChosen(one))) {
    console.error(`${name} …`);
    const began = performance.now();
    const { verdict, trials, reached, trialsMs, foundAfterMs } = await measure();
    wholeMs.set(name, performance.now() - began);
    if (trialsMs !== undefined) trialMs.set(name, trialsMs / trials);
    rows[name] = {
      verdict,
      'first finding, s': foundAfterMs === undefined ? 'none' : rounded(foundAfterMs / 1000),
      trials,
      ...(trialsMs !== undefined && { 'trials a second': rounded(trials / (trialsMs / 1000)) }),
      'reached, %': rounded((100 * reached) / trials),
      'whole run, s': Math.round((performance.now() - began) / 1000),
    };
  }
  if (isChosen(planted)) await measureRaces(runsDirectory);
} finally {
  if (wholeMs.size > 0) console.table(rows);
  const added = Number(wholeMs.get(sound)) / Number(wholeMs.get(withoutRaces));
  if (!Number.isNaN(added)) console.log(`With races, an exploration takes ${rounded(added)} times as long.`);
  const ratio = Number(trialMs.get(large)) / Number(trialMs.get(empty));
  if (!Number.isNaN(ratio)) console.log(`With a million rows, a trial takes ${rounded(ratio)} times as long.`);
  rmSync(runsDirectory, { recursive: true });
}
