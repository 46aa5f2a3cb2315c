/**
 * Measures the seconds from the command to the first trial of `harness explore`, its first finding and its verdict, and
 * where they go. By default it explores the order service, sound and with each of its mistakes, beside one run of
 * `random-pair` on each: a pair counts as a trial, and findings come only when the load has ended. It needs what that
 * example needs.
 *
 * The rows `seeded` compare a trial beside a million rows in 300 tables with one on the same tables without rows, and
 * `planted races` compares their schedules with `Promise.all`.
 *
 * Try it: npm run bench:explore; only the rows with a text in their name: npm run bench:explore -- OUTBOX; or any
 * target that is installed: npm run bench:explore -- examples/gitea/target.ts
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import path from 'node:path';
import { type ExploreOptions, explore, run } from 'seamproof';
import { breaksPromise, type Exploration, sumOfSpent, type Trial } from '../core/evidence/exploration.ts';
import { measureRaces } from './explore/races.ts';

interface Measured {
  readonly verdict: string;
  readonly trials: number;
  /** Of all trials, in all lanes. */
  readonly trialsMs: number;
  readonly foundAfterMs: number | undefined;
  readonly beforeTrialsMs?: number;
  readonly lanes?: number;
}

const [wanted = ''] = process.argv.slice(2);
const target = new URL('../examples/order-service/target.ts', import.meta.url);
const runsDirectory = mkdtempSync(path.join(tmpdir(), 'seamproof-explore-'));
const loadSeconds = 60;
const rounded = (value: number): number => Number(value.toPrecision(3));
const seconds = (ms: number): number => rounded(ms / 1000);
const msOf = (trials: readonly Trial[]): number => trials.reduce((sum, { ms = 0 }) => sum + ms, 0);

async function byExploring(options: ExploreOptions): Promise<Measured> {
  const beganAt = performance.now();
  const idle: { readonly atMs: number; readonly ms: number }[] = [];
  const note = (): unknown =>
    idle.push({ atMs: performance.now() - beganAt, ms: cpus().reduce((sum, { times }) => sum + times.idle, 0) });
  const timer = setInterval(note, 1000);
  const { verdict, runDirectory } = await explore({ ...options, runsDirectory }).finally(() => clearInterval(timer));
  const wholeMs = performance.now() - beganAt;
  const {
    trials,
    endings,
    phasesMs = {},
    lanes = 1,
    trialsMs,
  } = JSON.parse(readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8')) as Exploration;
  const made = trials.filter(({ tries }) => tries > 0);
  const phases = Object.entries(phasesMs);
  // Loading the harness and writing the reports belong to no phase. All of that counts as if it came first.
  const beforeTrialsMs =
    wholeMs - phases.reduce((sum, [name, ms]) => sum + (name === 'deploy' || name === 'learn' ? 0 : ms), 0);
  const found = endings.filter(breaksPromise).toSorted((a, b) => a.foundAfterMs - b.foundAfterMs);
  const byFailure = [...Map.groupBy(made, ({ failures }) => failures[0]?.failure)].toSorted(
    ([, a], [, b]) => msOf(b) - msOf(a),
  );
  const races = made.filter(({ failures }) => failures[0]?.failure.startsWith('race'));
  console.log(`  the first trial began after ${seconds(beforeTrialsMs)} s`);
  const during = idle.filter(({ atMs }) => atMs >= beforeTrialsMs && atMs <= beforeTrialsMs + trialsMs);
  const [from, to] = [during[0], during.at(-1)];
  if (from !== undefined && to !== undefined && from !== to)
    console.log(
      `  the cores were idle for ${rounded((100 * (to.ms - from.ms)) / (to.atMs - from.atMs) / cpus().length)} % of the trials' time`,
    );
  console.log(`  phases of the first lane: ${phases.map(([name, ms]) => `${name} ${seconds(ms)} s`).join(', ')}`);
  console.log(
    `  trials of all lanes: ${byFailure.map(([name, some]) => `${some.length} ${name} ${seconds(msOf(some))} s`).join(', ')}`,
  );
  const spent = Object.entries(sumOfSpent(made)).toSorted(([, a], [, b]) => b - a);
  console.log(`  their time went into: ${spent.map(([use, ms]) => `${use} ${seconds(ms)} s`).join(', ')}`);
  console.log(
    `  ${trials.filter(({ leftOutBy }) => leftOutBy === 'sample').length} were like their neighbours; races add ${rounded((100 * msOf(races)) / (msOf(made) - msOf(races)))} % to the other trials`,
  );
  for (const { foundAfterMs, trial, summary } of found)
    console.log(`  after ${seconds(beforeTrialsMs + foundAfterMs)} s, ${trial}: ${summary}`);
  return {
    verdict,
    lanes,
    beforeTrialsMs,
    trials: made.length,
    trialsMs: msOf(made),
    foundAfterMs: found[0] && beforeTrialsMs + found[0].foundAfterMs,
  };
}

async function byRandomPairs(targetOption: string): Promise<Measured> {
  const beganAt = performance.now();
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
  return {
    verdict,
    trials: picks.length,
    trialsMs: loadSeconds * 1000,
    foundAfterMs: verdict === 'invalid' ? performance.now() - beganAt : undefined,
  };
}

const planted = 'planted races';
const cases = new Map([['explore, sound', () => byExploring({ target })]]);
for (const mistake of ['PAYMENT_KEYS=off', 'OUTBOX=off', 'EVENT_IDS=off']) {
  cases.set(`explore, ${mistake}`, () => byExploring({ target, targetOption: mistake, failFast: true }));
  cases.set(`random-pair, ${mistake}`, () => byRandomPairs(mistake));
}
const seeded = new URL('explore/target.ts', import.meta.url);
const [empty, large] = ['seeded, no rows', 'seeded, a million rows'];
cases.set(empty, () => byExploring({ target: seeded, targetOption: 'ROWS=0', only: 'lost-' }));
cases.set(large, () => byExploring({ target: seeded, targetOption: 'ROWS=3334', only: 'lost-' }));
if (wanted.endsWith('.ts') && existsSync(wanted)) cases.set(wanted, () => byExploring({ target: wanted }));

const trialMs = new Map<string, number>();
const rows: Record<string, object> = {};
try {
  const isChosen = (name: string): boolean => name.includes(wanted);
  const names = [...cases.keys(), planted];
  if (!names.some(isChosen))
    throw new Error(`expected a target's file, or a part of one of these names: ${names.join('; ')}`);
  for (const [name, measure] of [...cases].filter(([one]) => isChosen(one))) {
    console.log(`${name} …`);
    const began = performance.now();
    const { verdict, trials, trialsMs, beforeTrialsMs, foundAfterMs, lanes = 1 } = await measure();
    trialMs.set(name, trialsMs / trials);
    rows[name] = {
      verdict,
      ...(beforeTrialsMs !== undefined && { 'first trial, s': seconds(beforeTrialsMs) }),
      'first finding, s': foundAfterMs === undefined ? 'none' : seconds(foundAfterMs),
      'verdict, s': seconds(performance.now() - began),
      trials,
      lanes,
    };
  }
  if (isChosen(planted)) await measureRaces(runsDirectory);
} finally {
  if (trialMs.size > 0) console.table(rows);
  const ratio = Number(trialMs.get(large)) / Number(trialMs.get(empty));
  if (!Number.isNaN(ratio)) console.log(`With a million rows, a trial takes ${rounded(ratio)} times as long.`);
  rmSync(runsDirectory, { recursive: true });
}
