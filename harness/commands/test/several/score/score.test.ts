import { describe, expect, it } from 'vitest';
import type { RunEvidence } from '../../../../../core/evidence/index.ts';
import type { CheckResult, Evidence, Verdict } from '../../../../../core/history/index.ts';
import { bugs } from '../../../../../target-pipeline/bugs/index.ts';
import { type BugEntry, flagOf, settingKeys } from '../../../../config/index.ts';
import type { CountedRunWithReport } from '../counted-run.ts';
import { detectionTimes } from './detection.ts';
import { planScore } from './plan.ts';
import { runScore } from './run-score.ts';

const bug = (name: string, more: Partial<BugEntry> = {}): BugEntry => ({
  name,
  description: '',
  nemesis: 'pause-leader',
  workload: 'orders',
  caughtBy: 'fencing',
  ...more,
});
const nemesis = (name: string) => ({ name, description: '', provenBy: '', options: {} });
const catalogue = {
  bugs: [
    bug('skips'),
    bug('stale', { caughtBy: 'linearizable', workload: 'registers', nemesis: 'latency:jitterMs=9' }),
    bug('oversells', { workload: 'stock', settings: { time: '35' } }),
  ],
  nemeses: [nemesis('pause-leader'), nemesis('none')],
};
const plan = (options: Partial<Parameters<typeof planScore>[0]> = {}) =>
  planScore({ catalogue, names: [], seeds: [7], withBugs: true, withReference: true, ...options });
const setups = (runs: ReturnType<typeof plan>) =>
  runs.filter(({ bug: one }) => one === undefined).map(({ flags }) => `${flags['nemesis']} ${flags['workload']}`);

describe('the runs of a score', () => {
  it('are, for each seed, every bug, and the reference under every nemesis and every setup of a bug', () => {
    const runs = plan({ seeds: [7, 8] });
    expect(runs.map(({ bug: one, seed }) => `${one?.name ?? '-'} ${seed}`)).toEqual(
      [7, 8].flatMap((seed) => ['skips', 'stale', 'oversells', '-', '-', '-', '-'].map((name) => `${name} ${seed}`)),
    );
    expect(new Set(setups(runs))).toEqual(
      new Set(['pause-leader orders', 'none orders', 'latency:jitterMs=9 registers', 'pause-leader stock']),
    );
  });

  it('are each in exactly one shard', () => {
    const shards = [1, 2, 3].map((index) => plan({ shard: { index, of: 3 } }));
    expect(shards.map((runs) => runs.length)).toEqual([3, 2, 2]);
    expect(shards.flat()).toEqual(expect.arrayContaining([...plan()]));
  });

  it('are only the named bugs, and the reference under their nemeses', () => {
    const runs = plan({ names: ['stale'] });
    expect(runs.flatMap(({ bug: one }) => one?.name ?? [])).toEqual(['stale']);
    expect(setups(runs)).toEqual(['latency:jitterMs=9 registers']);
  });

  it('last as long as the bug or the option says, and end early when the checker can judge during the run', () => {
    const flags = (options = {}) =>
      Object.fromEntries(plan({ withReference: false, ...options }).map((run) => [run.bug?.name, run.flags]));
    expect(flags()).toMatchObject({
      skips: { time: '30' },
      stale: { time: '60', 'fail-fast': true },
      oversells: { time: '35' },
    });
    expect(flags({ time: '5' })).toMatchObject({
      skips: { time: '5' },
      stale: { time: '5' },
      oversells: { time: '5' },
    });
  });

  it('never include a bug in the reference', () => {
    for (const { bug: one, flags } of plan()) expect('bug' in flags).toBe(one !== undefined);
  });
});

describe('the settings of seeded bugs', () => {
  it('are flags of `harness test`', () => {
    const known = settingKeys.map(flagOf);
    for (const { settings = {} } of bugs) for (const flag of Object.keys(settings)) expect(known).toContain(flag);
  });
});

function counted(
  verdict: Verdict,
  violated: readonly string[] = [],
  exitCode = { valid: 0, invalid: 1, unknown: 2 }[verdict],
): CountedRunWithReport {
  return { exitCode, verdict, summary: '', violated, durationMs: 1 };
}
const undeployed: CountedRunWithReport = { exitCode: 4, summary: 'no port', violated: [], durationMs: 1 };

async function score(
  runs: ReturnType<typeof plan>,
  results: readonly CountedRunWithReport[],
  stopAt = Number.POSITIVE_INFINITY,
) {
  const stop = new AbortController();
  let number = 0;
  return runScore({
    plan: runs,
    run: () => {
      number += 1;
      if (number === stopAt) stop.abort();
      return Promise.resolve(results[number - 1] ?? undeployed);
    },
    signal: stop.signal,
    onBegin: () => undefined,
    onScored: () => undefined,
  });
}

describe('the score', () => {
  const one = plan({ names: ['skips'] });

  it('succeeds when the named checker finds the bug, and no checker finds a violation in the reference', async () => {
    expect(await score(one, [counted('invalid', ['fencing', 'saga']), counted('valid')])).toMatchObject({
      killed: 1,
      survived: 0,
      clean: 1,
      exitCode: 0,
    });
  });

  it('does not count a bug as killed when only another checker found a violation', async () => {
    expect(await score(one, [counted('invalid', ['saga']), counted('valid')])).toMatchObject({
      killed: 0,
      survived: 1,
      exitCode: 1,
    });
  });

  it.each(['valid', 'unknown'] as const)('does not count a bug as killed when the run was %s', async (verdict) => {
    expect(await score(one, [counted(verdict), counted('valid')])).toMatchObject({ survived: 1, exitCode: 1 });
  });

  it('fails when a checker finds a violation in the reference, but not when the reference is unknown', async () => {
    expect(await score(one, [counted('invalid', ['fencing']), counted('invalid', ['saga'])])).toMatchObject({
      falseAlarms: 1,
      exitCode: 1,
    });
    expect(await score(one, [counted('invalid', ['fencing']), counted('unknown')])).toMatchObject({
      falseAlarms: 0,
      unknown: 1,
      exitCode: 0,
    });
  });

  it('has the exit code of a run that could not be deployed or cleaned up', async () => {
    expect(await score(one, [undeployed, counted('valid')])).toMatchObject({ survived: 0, exitCode: 4 });
    expect((await score(one, [counted('invalid', ['fencing'], 5), counted('valid')])).exitCode).toBe(5);
  });

  it('does not count the interrupted run, and is unknown without any run', async () => {
    expect(await score(one, [counted('valid')], 1)).toMatchObject({ runs: [], exitCode: 2 });
  });
});

describe('the time to detection', () => {
  const startedAtIso = '2026-01-02T03:04:05.000Z';
  const evidence: RunEvidence = {
    history: [1e9, 3e9, 8e9].map((time, index) => ({ index, time, process: 0, type: 'ok', f: 'read', value: 0 })),
    traffic: [],
    logs: [{ node: 'a', event: 'seen', wallMs: Date.parse(startedAtIso) + 4500, fields: {}, line: 'seen by a' }],
    faults: [],
    windows: [{ name: 'warm-up', from: 1e9, to: 2e9 }],
    signals: [],
    nodes: [],
    replicas: [],
    workload: '',
    nemeses: [],
  };
  const found = (...violations: readonly Partial<Evidence>[]): CheckResult => ({
    verdict: 'invalid',
    question: '',
    summary: '',
    examined: {},
    evidence: violations.map((one) => ({ kind: 'violation', summary: '', ...one })),
  });
  const times = (result: CheckResult) =>
    detectionTimes({
      run: { startedAtIso },
      verdict: { schemaVersion: 1, verdict: 'invalid', summary: '', checkers: { it: result } },
      evidence,
    });

  it('is measured from the start of the load until all events of the first violation had happened', () => {
    expect(times(found({ operations: [0, 2] }, { operations: [0, 1] }))).toEqual({ it: 2000 });
    expect(times(found({ operations: [1], logLines: [{ node: 'a', line: 'seen by a' }] }))).toEqual({ it: 3500 });
  });

  it('is null when a violation depends on something without a time, or on something that is not in the files', () => {
    expect(times(found({}))).toEqual({ it: null });
    expect(times(found({ operations: [0], traffic: [3] }))).toEqual({ it: null });
  });

  it('ignores evidence and verdicts that are not violations', () => {
    expect(times({ ...found({ operations: [1] }, { operations: [0], kind: 'context' }), verdict: 'invalid' })).toEqual({
      it: 2000,
    });
    expect(times({ ...found({ operations: [1] }), verdict: 'unknown' })).toEqual({});
  });
});
