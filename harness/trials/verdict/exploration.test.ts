import { expect, it } from 'vitest';
import type { Trial } from '../../../core/evidence/exploration.ts';
import type { ExploreOptions } from '../../plan/options.ts';
import type { PlannedTrial } from '../../plan/plan.ts';
import { type Selection, select } from '../../plan/selection.ts';
import { explorationOf } from './exploration.ts';
import type { Entry, Log } from './log.ts';

const name = 'order: kill-caller api>db COMMIT';
const unmade = { name, journey: 'order', failures: [], status: 'skipped', endings: [], tries: 0, reached: 0 } as const;
const laneWith = (selection: Selection): Log => [
  { is: 'began', atMs: 0, settings: { horizonMs: 0, acceptFile: '' }, held: [] },
  { is: 'planned', atMs: 0, trials: [{ trial: { ...unmade, ...selection } }] },
];
const joined: Entry = { is: 'joined', atMs: 0, choice: { only: [], skip: [] }, gaps: [] };

const mergedEitherWay = (a: Selection, b: Selection): readonly Trial[] =>
  [
    [a, b],
    [b, a],
  ].flatMap((lanes) => explorationOf([...lanes.flatMap(laneWith), joined]).trials);

const required = [{ isRequired: true }, { isRequired: true }];

// Each shard learns the journey for itself, and requests that overlap may come in another order there.
it('requires a trial that one shard has left to another, which did not think it due', () => {
  const trial = { name, tier: 'extra', failures: [{}] } as unknown as PlannedTrial;
  const undue = select(trial, { only: [] } as unknown as ExploreOptions, []);
  expect(mergedEitherWay({ isRequired: false, leftOutBy: 'shard' }, undue)).toMatchObject(required);
  expect(mergedEitherWay(undue, undue)).toMatchObject([{ isRequired: false }, { isRequired: false }]);
});

it('requires a trial that its own shard required, whatever the others say', () => {
  expect(mergedEitherWay({ isRequired: true }, { isRequired: false, leftOutBy: 'flag' })).toMatchObject(required);
});

it('tells once of the stalls of all lanes, by the longest', () => {
  const stalled = (seconds: string) => `the harness itself was stalled for ${seconds} s`;
  const log = ['1.5', '12.0', '3.1'].flatMap(
    (seconds): Log => [...laneWith({ isRequired: false }), { is: 'notice', atMs: 0, text: stalled(seconds) }],
  );
  expect(explorationOf([...log, joined]).notices).toEqual([stalled('12.0')]);
});

it.each([
  ['is no news if its ending waits for a retry', 'pending-retry', 1, []],
  ['is asked about if it comes twice', 'pending-retry', 2, ['invoices']],
  ['is asked about after a compensation', 'compensation', 1, ['invoices']],
])('missing work that comes late %s', (_, excuse, times, questions) => {
  const owner = { trial: name, retries: false, attempt: 1 };
  const ending = { id: 'e', kind: 'review', with: [], without: ['invoices order=$id_q'], excuses: [{ id: excuse }] };
  const late = { is: 'late', change: 'invoices order=*_q', table: 'invoices', name: 'invoices', owner };
  const log = [
    ...laneWith({ isRequired: true }),
    { is: 'observed', ...owner, suspects: [], ending },
    ...Array.from({ length: times }, () => late),
    { is: 'checked', check: { is: 'horizon' } },
    { is: 'checked', check: { is: 'late change', of: owner }, again: 2 },
  ];
  expect(explorationOf(log as Log).questions?.map((one) => one.name)).toEqual(questions);
});

it.each([
  ['is withdrawn after a repetition without it', ['suspect 1', 'clean 2', 'withdrawn 1'], undefined],
  ['has a repetition without it', ['suspect 1', 'clean 2'], ['locks']],
  ['is withdrawn, and not repeated', ['suspect 1', 'withdrawn 1'], ['locks']],
  ['is only judged again', ['suspect 1', 'clean 2', 'withdrawn 1', 'suspect 1'], ['locks']],
])('asks about what an attempt has left, or not, if that %s', (_, steps, expected) => {
  const entries = steps.map((step): Entry => {
    const attempt = Number(step.at(-1));
    if (step.startsWith('withdrawn')) return { is: 'withdrawn', atMs: 0, attempts: [attempt] };
    const suspects = step.startsWith('suspect') ? ['locks'] : [];
    return { is: 'observed', atMs: 0, beganMs: 0, trial: name, retries: false, attempt, suspects };
  });
  expect(explorationOf([...laneWith({ isRequired: true }), ...entries]).trials[0]?.suspects).toEqual(expected);
});

it('asks nothing about a column that has varied, once a takeover has shown it to be a token', () => {
  const question = { is: 'question', atMs: 0, name: 'orders.token', text: 'it varies' } as const;
  const asked = (...names: string[]) =>
    explorationOf([...laneWith({ isRequired: true }), question, { is: 'bookkeeping', atMs: 0, names }]).questions;
  expect([asked('orders.owner'), asked('orders.token')]).toMatchObject([[{ name: 'orders.token' }], []]);
});

it('asks nothing about a late change of what another lane has shown to be bookkeeping', () => {
  const late = { is: 'late', change: 'lease changed token=+1', table: 'lease', name: 'lease.token' };
  const lane = [...laneWith({ isRequired: true }), late, { is: 'checked', check: { is: 'horizon' } }] as Log;
  const asked = (...names: string[]) =>
    explorationOf([...lane, ...laneWith({ isRequired: true }), { is: 'bookkeeping', atMs: 0, names }, joined])
      .questions;
  expect([asked('lease.owner'), asked('lease.token')]).toMatchObject([[{ name: 'lease.token' }], []]);
});
