import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { judgementIn } from '../../../../checkers/effects/index.ts';
import { composeVerdict } from '../../../../checkers/index.ts';
import { linkOf, phases, stormOver } from '../../../../checkers/test-support/link-storm.ts';
import type { Exploration } from '../../../../core/evidence/exploration.ts';
import { noEvidence, type RunEvidence } from '../../../../core/evidence/run.ts';
import { Secrets } from '../../../../core/secrets/index.ts';
import { findingsOf } from '../../../../reports/findings/index.ts';
import { type Purchase, Shop } from '../../../../tests/test-support/crowded-shop.ts';
import { temporaryDirectory } from '../../../../tests/test-support/whole-run.ts';
import { membersOfAll } from '../../../config/index.ts';
import { resolveForTest } from '../../../config/test-support/index.ts';
import { registry } from '../../../registry.ts';
import { knownFileOf, readKnown, recordKnown } from '../../../rulings/index.ts';
import {
  checkLimits,
  createRunDirectory,
  type RunIo,
  readRun,
  runFiles,
  startRunClock,
  writeReports,
} from '../../../runs/index.ts';
import { identify } from '../../../runs/judge/summary.ts';
import { addToJournal, entriesOf, type Log, readJournal, unplaced } from '../../../trials/index.ts';
import type { Fact } from '../../../trials/verdict/index.ts';
import { effectsIn, idOfStorm, type JudgedStorm, judgeStorm, narrowedTo, StoredRun, withFindings } from './index.ts';

const io = { stdout() {}, stderr() {}, colour: false } as unknown as RunIo;
const checkers = registry.checkers.filter(({ name }) => ['effects', 'storms', 'log-pattern'].includes(name));
const secret = 'sk_test_51Hx9Qw7Zr2';

interface Load extends Purchase {
  readonly evidence?: Partial<RunEvidence>;
  /** The name of its fault. */
  readonly fault?: string;
  readonly facts?: readonly Fact[];
  readonly ignored?: readonly string[];
  readonly isBystander?: true;
  /** A further trial, which is not repeated. */
  readonly once?: Load;
  /** Its storm was made in a further lane. */
  readonly ofLane?: Load;
}

async function judgedAtOnce({ evidence }: Load): Promise<JudgedStorm> {
  const seen = { nodes: [], traffic: { load: () => evidence?.linkLoad } };
  return (await judgeStorm({ seen, config: {} } as never, evidence?.faults ?? [])) as JudgedStorm;
}

/** `attempt` is the number of its first attempt. */
function factsOfTrial(shop: Shop, load: Load, attempt: number, isRepeated: boolean): readonly Fact[] {
  const { fault = 'loss', isBystander } = load;
  const name = `buy: ${fault}`;
  const of = { trial: name, retries: false, attempt };
  const { finding } = shop.buyAlone(load);
  const ofCrowd = isBystander && { customers: 3, isConfirmed: true };
  const ending = finding && { ...judgementIn(finding), ...of, command: '', test: '', foundAfterMs: 0, ...ofCrowd };
  const customer = { key: name, journey: 'buy', from: 0, to: 1, outcome: 'served' } as const;
  const attempted = { is: 'attempted', purpose: 'trial', seen: {}, customer } as Fact<'attempted'>;
  const observed = { is: 'observed', ...of, beganMs: 0, suspects: [], ...(ending && { ending }) } as const;
  const failures = [unplaced('lost-response', fault)];
  const trial = { name, journey: 'buy', failures, isRequired: true, endings: [], tries: 0, reached: 0 };
  const repetition: readonly Fact[] = [
    { ...attempted, attempt: attempt + 1, purpose: 'repetition' },
    { ...observed, attempt: attempt + 1 },
    { is: 'checked', check: { is: 'confirmation', of }, again: attempt + 1 },
  ];
  return [
    { is: 'planned', trials: [{ trial: { ...trial, status: 'skipped' } }] },
    { ...attempted, attempt },
    observed,
    { is: 'tried', ...of, ms: 1, isDisturbed: false, mayRetry: false, isAged: false },
    ...(isRepeated ? repetition : []),
  ];
}

function journalOf(load: Load, acceptFile: string): Log {
  const shop = new Shop();
  const settings = { horizonMs: 1000, acceptFile, ignored: load.ignored ?? [], isUnderLoad: true } as const;
  const facts: readonly Fact[] = [
    { is: 'began', settings, held: [] },
    { is: 'learned', journeys: [shop.journey], masks: [] },
    ...factsOfTrial(shop, load, 1, true),
    ...(load.once ? factsOfTrial(shop, load.once, 3, false) : []),
    ...(load.facts ?? []),
    { is: 'ended' },
  ];
  return JSON.parse(
    JSON.stringify(facts.map((fact) => ({ ...fact, atMs: 0 }))).replaceAll('cents=7', `cents=${secret}`),
  );
}

function team() {
  const folder = temporaryDirectory();
  onTestFinished(() => folder.remove());
  const acceptFile = path.join(folder.path, 'explore.accepted.yaml');
  const config = { ...resolveForTest({}), runsDirectory: folder.path, reporters: [] };
  const secrets = new Secrets();
  secrets.learn({ API_KEY: secret });

  async function test(load: Load, earlier?: Exploration) {
    const log = journalOf(load, acceptFile);
    const recording = { faults: [{ name: `buy: ${load.fault ?? 'loss'}`, nemesis: 'lost-response' }] };
    const given = {
      ...noEvidence,
      workload: 'buy',
      ...load.evidence,
      effects: { ...effectsIn(log), compared: ['payments'], summed: [], recording },
    };
    const ofLane = load.ofLane && (await judgedAtOnce(load.ofLane));
    const asJoined = ofLane && {
      ...ofLane.result,
      evidence: ofLane.result.evidence.map((one) => ({ ...one, data: { ending: 'of that lane' } })),
    };
    const joined = checkers.map((one) =>
      asJoined && one.name === 'storms' ? { ...one, applies: () => true, check: () => asJoined } : one,
    );
    const verdict = await composeVerdict(given, joined, checkLimits);
    const clock = startRunClock();
    const directory = createRunDirectory(folder.path, config.name, clock.startedAtIso);
    const run = { config, registry, secrets, clock, directory, seen: { leftovers: [] }, remarks: { all: [] } };
    const recheck = earlier && { earlier, ids: findingsOf(earlier).map(({ id }) => id) };
    const {
      evidence,
      judgement: { exitCode },
    } = await withFindings(run as never, given, { verdict, thresholds: [], exitCode: -1 }, recheck, ofLane?.violations);
    writeFileSync(path.join(directory, runFiles.history), '');
    addToJournal(run, log);
    const summary = {
      ...identify(run),
      stats: { ops: {}, opsPerSecond: 0, missed: 0 },
      thresholds: [],
      remarks: [],
      exitCode,
    };
    await writeReports(run, { verdict, evidence, run: summary }, io, []);
    return {
      exitCode,
      directory,
      recording,
      judged: evidence.effects?.judged as Exploration,
      stored: async () => StoredRun.open(await readRun(directory, registry)),
    };
  }
  const record = async (load: Load) =>
    recordKnown(knownFileOf(acceptFile), (await (await test(load)).stored()).judge().judged);
  return { test, record, acceptFile };
}

const twice = { payments: 2 };
const storm = (api: number, pricing: number, course = {}): Load => ({
  evidence: stormOver([linkOf('api', 'rates', api), linkOf('pricing', 'rates', pricing)], {
    oneLayerMax: 5,
    ...course,
  }),
});
const printed = (node: string, meaning = 'a panic'): Load => ({
  evidence: {
    nodes: [{ name: node, role: node.slice(0, -2) }],
    output: [
      {
        node,
        lines: 1,
        counts: { [meaning]: 1 },
        complaints: [{ meaning, line: node, lineNumber: 1, before: [], after: [] }],
      },
    ],
  },
});
const asked = (...names: string[]): Load => ({
  facts: names.map((name) => ({ is: 'question', name, text: `${name} is not read` })),
});

describe('after --record-known', () => {
  it.each<[string, number, Load, Load]>([
    ['the same finding', 0, twice, twice],
    [
      'a like harm from another fault, not repeated',
      2,
      twice,
      { ...twice, once: { ...twice, outcome: 'failed', fault: 'kill' } },
    ],
    ['its harm from another aimed fault', 1, twice, { ...twice, fault: 'kill' }],
    ['its harm to a bystander of another fault', 0, twice, { ...twice, fault: 'kill', isBystander: true }],
    ['another harm to a bystander', 1, twice, { receipts: 2, isBystander: true }],
    ['a doubt beside it', 2, twice, { ...twice, facts: [{ is: 'doubt', text: 'it never became quiet' }] }],
    ['a finding with a secret', 0, { ...twice, cents: 7 }, { ...twice, cents: 7 }],
    ['the same question', 0, asked('audit'), asked('audit')],
    ['another question', 2, asked('audit'), asked('jobs')],
    ['the same columns of a table', 0, asked('payments.a', 'payments.b'), asked('payments.a', 'payments.b')],
    ['a further column of that table', 2, asked('payments.a'), asked('payments.a', 'payments.b')],
    ['a storm with another factor', 0, storm(16, 1), storm(20, 1)],
    ['a storm whose other link is the worst now', 0, storm(16, 12), storm(12, 16)],
    ['a new link behind the known one', 1, storm(16, 1), storm(16, 12)],
    ['a known storm with a doubtful recovery', 2, storm(16, 1), storm(16, 1, { hasRecovered: false })],
    ['a known storm in a further lane', 0, storm(16, 1), { ...storm(1, 1), ofLane: storm(16, 1) }],
    ['a known storm in the only lane with storms', 0, storm(16, 1), { ofLane: storm(16, 1) }],
    ['a new storm in a further lane', 1, storm(16, 1), { ...storm(1, 1), ofLane: storm(16, 12) }],
    [
      'a doubt beside the known storm of a further lane',
      2,
      storm(16, 1),
      { ...storm(1, 1, { hasRecovered: false }), ofLane: storm(16, 1) },
    ],
    ['a panic of another node of the role', 0, printed('api-1'), printed('api-2')],
    ['a panic of another role', 1, printed('api-1'), printed('db-1')],
    ['another forbidden line', 1, printed('api-1'), printed('api-1', 'corrupted data')],
  ])('%s exits with %i', async (_, exitCode, first, later) => {
    const { test, record } = team();
    expect(await record(first)).toBeGreaterThan(0);
    const run = await test(later);
    const again = await (await run.stored()).publish({}, registry, io);
    expect([run.exitCode, again.exitCode]).toEqual([exitCode, exitCode]);
    expect(again.report.verdict.verdict).not.toBe('valid');
  });

  it('only a load that has injected its faults says that an entry is gone', async () => {
    const { test, record, acceptFile } = team();
    await record(twice);
    const { judged } = await test({});
    const { isUnderLoad: _, ...explored } = judged;
    const all = [judged, (await test({ fault: 'kill' })).judged, readKnown(knownFileOf(acceptFile)).mark(explored)];
    expect(all.map(({ known }) => known?.gone.length)).toEqual([1, 0, 0]);
  });
});

it.each([storm(16, 1), storm(1, 1, { hasRecovered: false, served: phases(4, 0, 0) })])(
  'gives the violation of a storm the id of its ending, also without the faults of its lane',
  async (load) => {
    const { result, violations } = await judgedAtOnce(load);
    expect(violations.map(({ id }) => id)).toEqual([idOfStorm(result.evidence[0]?.data ?? {})]);
  },
);

it('advises a retry budget only where retries are to blame', async () => {
  const loads = [storm(16, 1), storm(1, 1, { hasRecovered: false, served: phases(4, 0, 0) })];
  const all = await Promise.all(loads.map(judgedAtOnce));
  expect(all.map(({ violations }) => violations.map(({ fix }) => fix))).toEqual([['retry-budget'], [undefined]]);
});

it('sees the doubt that the violation of a storm hides', async () => {
  const all = await Promise.all([storm(16, 1), storm(16, 1, { hasRecovered: false })].map(judgedAtOnce));
  expect(all.map(({ hasDoubts }) => hasDoubts)).toEqual([false, true]);
});

describe('--rejudge', () => {
  it.each<[string, string, Load]>([
    ['{}', 'invalid', twice],
    ['at-least-once: { receipts: fine }', 'valid', { receipts: 2 }],
    ['ignore: { "*": fine }', 'unknown', twice],
    ['{}', 'unknown', { ignored: ['audit'] }],
  ])('by %s gives a new run that is %s', async (file, verdict, load) => {
    const { test, acceptFile } = team();
    const { stored, directory } = await test(load);
    const before = await readRun(directory, registry);
    writeFileSync(acceptFile, file);
    const { runDirectory } = await (await stored()).publish({}, registry, io);
    expect((await readRun(runDirectory, registry)).report.verdict.verdict).toBe(verdict);
    expect(await readRun(directory, registry)).toEqual(before);
  });

  it('stores its judgement for a merge of shards, and takes it back once the accept file does', async () => {
    const { test, acceptFile } = team();
    const crowd = { is: 'crowded', purpose: 'group', customers: [], trials: [], inDoubt: [], faults: [] } as const;
    const { ending } = entriesOf(journalOf({ receipts: 2 }, acceptFile), 'observed')[0] ?? {};
    const { stored } = await test({
      receipts: 2,
      facts: [{ ...crowd, harms: [{ ending: ending as never, example: {} }] }],
    });
    const openAfter = async (run: StoredRun, file: string) => {
      writeFileSync(acceptFile, file);
      const { runDirectory } = await run.publish({}, registry, io);
      const log = await readJournal(runDirectory);
      const open = [effectsIn(log).findings.length, entriesOf(log, 'crowded')[0]?.harms.length];
      return { open, run: await StoredRun.open(await readRun(runDirectory, registry)) };
    };
    const first = await openAfter(await stored(), String(ending?.acceptance?.replace(/because:.*/, 'because: fine')));
    expect(first.open).toEqual([0, 0]);
    expect((await openAfter(first.run, '{}')).open).toEqual([1, 1]);
  });

  it('writes no secret, and keeps a finding whose secret is lost', async () => {
    const { stored, directory } = await team().test({ cents: 7 });
    const { runDirectory } = await (await stored()).publish({}, registry, io);
    for (const file of [runFiles.effects, runFiles.verdict])
      expect(readFileSync(path.join(runDirectory, file), 'utf8')).not.toContain(secret);
    rmSync(path.join(directory, runFiles.originals));
    expect((await stored()).judge().judged.endings).toHaveLength(1);
  });
});

describe('--recheck', () => {
  it.each<[string, number, Load, Load]>([
    ['fixed', 0, twice, {}],
    ['fixed', 0, { ...twice, ...asked('audit') }, asked('audit')],
    ['still there', 1, twice, twice],
    ['still there', 1, twice, { payments: 0 }],
    ['still there', 1, storm(16, 1), storm(12, 1)],
    ['could not tell', 2, { ...twice, isBystander: true }, {}],
    ['could not tell', 2, twice, storm(1, 1, { hasRecovered: false })],
  ])('says %s, even of a known finding, and exits with %i (%#)', async (result, exitCode, first, later) => {
    const { test, record } = team();
    await record(first);
    expect(await test(later, (await test(first)).judged)).toMatchObject({
      exitCode,
      judged: { rechecked: [{ result }] },
    });
  });

  it.each([
    ['kill,lost-response', { nemeses: [{ name: 'lost-response' }] }],
    ['all', { skip: ['lost-request', 'double-click', 'overlapping-retry', 'kill', 'pause-leader', 'retry-storm'] }],
  ])('narrows --nemesis %s', async (nemesis, narrowed) => {
    const { judged, recording } = await team().test(twice);
    const names = nemesis === 'all' ? membersOfAll : nemesis.split(',');
    const config = {
      ...resolveForTest({}),
      nemeses: names.map((name) => ({ name, options: {} })),
      ...(nemesis === 'all' && { isAll: true as const }),
    };
    expect(narrowedTo(findingsOf(judged), config, recording)).toMatchObject(narrowed);
  });
});

it('takes a harm that was confirmed at a seam for fixed, although its request had no id', async () => {
  const { test } = team();
  const { judged } = await test({ ...twice, isBystander: true });
  const aimed = JSON.parse(JSON.stringify(judged).replaceAll('"request":""', '"request":"POST /charges"'));
  expect((await test({}, aimed)).exitCode).toBe(0);
});

it('takes the harm of a takeover for new, although a lost response is known to cause the same', async () => {
  const { test, record, acceptFile } = team();
  const { judged } = await test({ ...twice, fault: 'pause-leader', isBystander: true });
  await record(twice);
  const endings = judged.endings.map((one) => ({ ...one, isOfTakeover: true as const }));
  expect(readKnown(knownFileOf(acceptFile)).lackFor({ ...judged, endings }).entries).toHaveLength(1);
});
