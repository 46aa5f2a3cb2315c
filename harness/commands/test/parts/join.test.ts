import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { effects } from '../../../../checkers/effects/checker.ts';
import { efficacy } from '../../../../checkers/efficacy.ts';
import type { CoverageEntry } from '../../../../core/evidence/coverage.ts';
import { noEvidence } from '../../../../core/evidence/run.ts';
import type { CheckResult, Verdict } from '../../../../core/history/index.ts';
import { resolveForTest } from '../../../config/test-support/index.ts';
import { secretsOf } from '../../../runs/index.ts';
import { addToJournal, type Log } from '../../../trials/index.ts';
import { type Blueprint, plainShop } from '../../../trials/live/test-support/blueprints.ts';
import { exploreSimulated, lostCharge } from '../../../trials/live/test-support/index.ts';
import { simulatedLoad } from '../../../trials/live/test-support/load.ts';
import { effectsIn } from '../findings/index.ts';
import { join } from './join.ts';
import type { Part } from './part.ts';

async function logOf(shop: Blueprint): Promise<Log> {
  const load = simulatedLoad({ groupSize: 1, seed: 1 });
  const plan: typeof load.plan = (...given) => load.plan(...given).filter(({ name }) => name === lostCharge);
  return (await exploreSimulated(shop, { load: { ...load, plan } })).log;
}

const result = (verdict: Verdict): CheckResult => ({
  verdict,
  question: '',
  summary: 'So.',
  examined: {},
  evidence: [],
});
const entry = (name: string, state: CoverageEntry['state'], elsewhere?: 'lane' | 'shard'): CoverageEntry => ({
  ...{ name, nemesis: 'kill', seam: name, state, faults: [] },
  ...(elsewhere && { elsewhere }),
});
const saying = (checkers: Record<string, CheckResult>): Part['verdict'] => ({
  schemaVersion: 1,
  verdict: 'valid',
  summary: '',
  checkers,
});

/** The first part has made `a`, and has left `b` to the other. */
async function joined(
  other: Partial<Part>,
  whole: 'lane' | 'shard' = 'lane',
  owner = whole,
  gaps: string[] = [],
  own = {},
) {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-join-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [log, secrets] = [await logOf(plainShop), secretsOf(resolveForTest())];
  addToJournal({ directory, config: {}, secrets }, log);
  writeFileSync(path.join(directory, 'schedule.json'), '{ "faults": [] }');
  const evidence = {
    ...{ ...noEvidence, workload: 'command' },
    effects: { ...effectsIn(log), compared: ['orders'], summed: [], recording: { faults: [] } },
    coverage: { isAll: true, scope: [], entries: [entry('a', 'hit'), entry('b', 'left out', owner)] },
  };
  const verdict = saying({ course: result('valid'), 'log-pattern': result('valid'), ...own }) as NonNullable<
    Part['verdict']
  >;
  const part: Part = {
    ...{ name: 'lane-2', log: [], verdict, effects: undefined, faults: [], named: [], schedule: [] },
    entries: [entry('a', 'left out', owner), entry('b', 'hit')],
    ...other,
  };
  return join({ directory, config: {}, evidence, verdict, checkers: [effects, efficacy], secrets }, [part], whole, {
    choice: { only: [], skip: [] },
    gaps,
  });
}

it('is valid if each trial has passed in some part', async () => {
  const { verdict, evidence } = await joined({});
  expect([verdict.verdict, evidence.coverage?.entries]).toEqual(['valid', [entry('a', 'hit'), entry('b', 'hit')]]);
});

it.each(['lane', 'shard'] as const)('is unknown if each %s has left a trial to the other', async (whole) => {
  const { verdict } = await joined({ entries: [entry('b', 'left out', whole)] }, whole);
  expect(verdict).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('did not run it') });
});

it.each([
  ['worker', 'valid'],
  ['mailer', 'unknown'],
])(
  'with a pause of %s that no shard has taken, and another of worker that one has made, is %s',
  async (role, expected) => {
    const pauses = [
      entry('order: pause-leader worker>db UPDATE jobs', 'hit'),
      entry(`order: pause-leader ${role}>db UPDATE jobs (stale write first)`, 'left out', 'shard'),
    ].map((one) => ({ ...one, nemesis: 'pause-leader' }));
    expect((await joined({ entries: [entry('b', 'hit'), ...pauses] }, 'shard')).verdict.verdict).toBe(expected);
  },
);

it('leaves the trials of other shards open when the lanes of one are joined', async () => {
  const { verdict, evidence } = await joined({ entries: [entry('b', 'left out', 'shard')] }, 'lane', 'shard');
  expect([verdict.verdict, evidence.coverage?.entries[1]?.elsewhere]).toEqual(['valid', 'shard']);
});

it('is unknown if a shard is missing, although all trials were made', async () => {
  const { verdict } = await joined({}, 'shard', 'shard', ['there is no run of shard 3/3']);
  expect(verdict).toMatchObject({ verdict: 'unknown', summary: expect.stringContaining('no run of shard 3/3') });
});

it.each([
  ['course', 'unknown'],
  ['log-pattern', 'invalid'],
  ['journeys', 'invalid'],
] as const)('has the objection of %s in another part', async (checker, expected) => {
  const { verdict } = await joined({ verdict: saying({ [checker]: result(expected) }) });
  expect(verdict).toMatchObject({ verdict: expected, summary: expect.stringContaining('In lane-2') });
});

it('keeps the doubt of another part about its recovery, for when the checkers are asked again', async () => {
  const { evidence } = await joined({ verdict: saying({ recovery: result('unknown') }) });
  expect(evidence.effects?.doubts).toEqual(['another part of the plan has not seen its system recover']);
});

it('has the finding of another part, with a fault and a customer of that', async () => {
  const log = await logOf({ ...plainShop, mistake: 'fresh key' });
  const { verdict, evidence } = await joined({
    log: log.map((one) => (one.is === 'began' ? { ...one, part: 'lane-2' } : one)),
  });
  const ofPart = expect.stringMatching(/^lane-2\//);
  expect(verdict.verdict).toBe('invalid');
  expect(evidence.effects?.findings).toMatchObject([
    { kind: 'doubled', part: 'lane-2', fault: ofPart, customer: ofPart },
  ]);
});

it('names the storms of all parts in one sentence, with the worst link of any', async () => {
  const passed = (callee: string, factor: number): CheckResult => ({
    ...result('valid'),
    evidence: [
      {
        kind: 'context',
        summary: callee,
        data: { callee, from: 'api', to: callee, factor, max: 5, customersPerSecond: 2 },
      },
    ],
  });
  const other = { verdict: saying({ storms: passed('db', 4) }) };
  const { verdict } = await joined(other, 'lane', 'lane', [], { storms: passed('rates', 2) });
  expect(verdict.checkers['storms']?.summary).toMatch(/^With rates, db failing .* 4 times .*\(api → db;/);
});

it("keeps what the first part has measured of its storm, beside another part's violation", async () => {
  const evidence = [{ kind: 'context', summary: 'passed', data: { to: 'rates' } }] as const;
  const other = { verdict: saying({ storms: result('invalid') }) };
  const { verdict } = await joined(other, 'lane', 'lane', [], { storms: { ...result('valid'), evidence } });
  expect(verdict.checkers['storms']).toMatchObject({ verdict: 'invalid', evidence });
});
