import { describe, expect, it } from 'vitest';
import { allPassed } from '../../checkers/storms/index.ts';
import type { CoverageEntry } from '../../core/evidence/coverage.ts';
import type { CheckResult } from '../../core/history/index.ts';
import { reportPage } from '../html/page.ts';
import { jsonReport } from '../json.ts';
import { listReport } from '../list.ts';
import { markdownReport } from '../markdown.ts';
import { smallInput, smallResult } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { coverageIn, proofsIn } from './index.ts';

function entry(
  nemesis: string,
  state: CoverageEntry['state'] = 'hit',
  seam = 'INSERT orders (api → db)',
): CoverageEntry {
  return {
    name: seam,
    nemesis,
    seam,
    state,
    ...(state === 'hit' ? { faults: [nemesis] } : { faults: [], why: 'a reason' }),
  };
}

const plan = [entry('lost-response'), entry('pause-leader', 'hit', 'POST /pay (worker → bank)'), entry('retry-storm')];
const request = { name: 'POST /pay', to: 'bank', at: 1 };
const pause = {
  ...{ node: 'worker-1', role: 'worker', held: request, point: 'call', place: '', places: [], customers: [] },
  ...{ pausedAt: 1, resumedAt: 3e9, staleWrite: { fate: 'refused' }, work: [] },
  successor: { node: 'worker-2', at: 2e9, how: 'took over', request },
};
const signalsOf = (...firsts: readonly string[][]): CheckResult =>
  smallResult({
    evidence: firsts.map((first, at) => {
      const data = {
        nemesis: plan[at]?.nemesis ?? '',
        injectedAt: at * 9e9,
        first,
        firstMs: first.length > 0 ? 1500 : null,
      };
      return { kind: 'context', summary: '', data };
    }),
  });

function runOf(entries = plan, checkers: Record<string, CheckResult> = {}, facts = {}): ReportInput {
  const faults = plan.map(({ nemesis }) => ({
    ...{ id: nemesis, nemesis, targets: [], startedAt: 1, healedAt: 3e9, proofs: [] },
    facts: nemesis === 'pause-leader' ? { ...pause, ...facts } : {},
  }));
  return smallInput(
    { effects: smallResult(), storms: smallResult(), signals: signalsOf(['up', 'lag'], ['lag'], ['lag']), ...checkers },
    { evidence: { faults, coverage: { entries, isAll: true, scope: ['--skip kill'] } } },
  );
}

const brokenBy = (faults: readonly string[], count = faults.length): CheckResult =>
  smallResult({
    verdict: 'invalid',
    evidence: faults.map((fault) => ({
      kind: 'violation',
      summary: `Harm of ${fault}.`,
      data: { clause: 'a', fault },
    })),
    violations: [{ clause: 'a', count, operations: [], traffic: [] }],
  });

const printed = (input: ReportInput, verbose = false): string => listReport(input, {}, { colour: false, verbose });
const many = Array.from({ length: 40 }, (_, at) => entry('kill', 'hit', `UPDATE t${at} (worker → db)`));

describe('the coverage table', () => {
  it.each([
    ['not hit', 'not hit'],
    ['left out', 'partly left out'],
    ['does not apply', 'hit'],
  ] as const)('shows a hit that shares its cell with "%s" as "%s"', (state, cell) => {
    expect(coverageIn(runOf([entry('kill'), entry('kill', state)]))?.rows[0]?.cells).toEqual([cell]);
  });

  it('only counts the seams that are left out, and groups the reasons', () => {
    expect(
      coverageIn(runOf([entry('kill'), entry('kill', 'left out', 'a'), entry('kill', 'left out', 'b')])),
    ).toMatchObject({
      headline: '1 of 1 trial of the plan hit; 2 seams left out',
      rows: { length: 1 },
      reasons: ['Left out (2 × kill): a reason.'],
    });
  });

  it('says "left out" once', () => {
    const skipped = { ...entry('kill', 'left out'), why: 'left out by --only' };
    expect(coverageIn(runOf([skipped]))?.reasons).toEqual(['Left out by --only: 1 × kill.']);
  });

  it('folds a long table by link, but no seam that was missed, and not with --verbose', () => {
    const input = runOf([...many, entry('kill', 'not hit', `COMMIT(${'UPDATE a, '.repeat(15)}) (worker → db)`)]);
    expect(printed(input)).toMatch(/40 seams \(worker → db\) +hit\n +COMMIT.*NOT HIT/);
    expect(printed(input)).not.toMatch(/.{101}/);
    expect(printed(input, true)).toContain('UPDATE t39');
  });

  it('takes no room from the findings', () => {
    const effects = smallResult({ verdict: 'invalid', summary: `${'long '.repeat(50)}ending.` });
    expect(printed(runOf(many, { effects }), true)).toContain('long ending');
  });

  it('is in each output, with the scope and the proofs', async () => {
    const input = runOf();
    for (const text of [
      printed(input),
      markdownReport(input, {}),
      await reportPage(input, { script: '', style: '' }, [], {}),
    ]) {
      expect(text).toContain('3 of 3 trials of the plan hit');
      expect(text).toMatch(/valid with --skip kill/i);
      expect(text).toContain('First: up for ');
    }
    expect(jsonReport(input)).toMatchObject({ coverage: { hit: 3, planned: 3, entries: plan }, proofs: { length: 4 } });
    expect(JSON.stringify(jsonReport(smallInput({})))).not.toMatch(/coverage|proofs/);
  });
});

describe('the four proofs', () => {
  const paused = brokenBy(['pause-leader']);
  const doubting = { ...paused, evidence: [...paused.evidence, { kind: 'context', summary: 'To review.' } as const] };

  it.each([
    ['a sound run', runOf(), 'held, held, held, held'],
    ['a missed kill', runOf([...plan, entry('kill', 'not hit')]), 'held, unknown, held, unknown'],
    [
      'no hit',
      runOf([entry('pause-leader', 'does not apply'), entry('kill', 'left out')]),
      'does not apply, unknown, unknown, unknown',
    ],
    ['harm by a pause', runOf(plan, { effects: paused }), 'violated, held, held, held'],
    ['harm beside a doubt', runOf(plan, { effects: doubting }), 'violated, unknown, held, held'],
    ['dropped examples', runOf(plan, { effects: brokenBy(['lost-response'], 30) }), 'unknown, violated, held, held'],
    ['harm without a fault', runOf(plan, { journeys: brokenBy(['']) }), 'unknown, violated, held, held'],
    ['no decision', runOf(plan, { effects: smallResult({ verdict: 'unknown' }) }), 'unknown, unknown, held, held'],
    ['an applied stale write', runOf(plan, {}, { staleWrite: { fate: 'applied' } }), 'unknown, held, held, held'],
    ['a pause before the claim', runOf(plan, {}, { point: 'claim' }), 'unknown, held, held, held'],
    ['a described leader', runOf(plan, { fencing: smallResult() }, { node: undefined }), 'held, held, held, held'],
    ['no recovery', runOf(plan, { recovery: brokenBy(['']) }), 'held, held, violated, held'],
    ['a fault without an alarm', runOf(plan, { signals: signalsOf(['up'], [], ['lag']) }), 'held, held, held, in part'],
    ['a kind without samples', runOf(plan, { signals: signalsOf(['up'], ['up']) }), 'held, held, held, in part'],
    ['no alarm', runOf(plan, { signals: signalsOf([]) }), 'held, held, held, unknown'],
  ])('claim only what was seen after %s', (_, input, states) => {
    expect(proofsIn(input)?.map(({ state }) => state)).toEqual(states.split(', '));
  });

  it('follow each bug with its fault', () => {
    const text = printed(
      runOf(plan, { effects: brokenBy(['lost-response', 'pause-leader']), storms: brokenBy(['retry-storm']) }),
    );
    for (const { nemesis } of plan) expect(text).toMatch(new RegExp(`✗ Harm of ${nemesis}\n.*under ${nemesis} at`));
    expect(text).not.toContain('Takeover proven');
  });
});

it.each([
  [['lost-response'], 'unknown'],
  [['lost-response', 'retry-storm'], 'violated'],
])('after an outage from %j, the proof of bounded retries is %s', (faults, state) => {
  expect(proofsIn(runOf(plan, { recovery: brokenBy(faults) }))?.[2]).toMatchObject({ id: 'bounded-retries', state });
});

it('the proof of bounded retries is violated if a storm has only repeated the outage of another fault', () => {
  const input = runOf(plan, { recovery: brokenBy(['lost-response']) });
  const effects = { findings: [{ kind: 'stuck', isOutage: true, fault: 'retry-storm' }] } as never;
  expect(proofsIn({ ...input, evidence: { ...input.evidence, effects } })?.[2]?.state).toBe('violated');
});

it.each([
  [[31, 30], 'held'],
  [[31, 7], 'in part'],
])('gives bounded retries, after storms of %j customers, the state "%s"', (sizes, state) => {
  const [first, other] = sizes.map((customers) =>
    smallResult({ evidence: [{ kind: 'context', summary: `${customers}`, data: { customers } }] }),
  ) as [CheckResult, CheckResult];
  expect(proofsIn(runOf(plan, { storms: allPassed(first, [first, other]) }))?.[2]?.state).toBe(state);
});
