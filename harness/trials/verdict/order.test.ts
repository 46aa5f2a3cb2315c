import { expect, it } from 'vitest';
import { trialOf } from '../../../core/evidence/test-support/exploration.ts';
import type { Log, Planned } from './log.ts';
import { inTurn, type Place } from './order.ts';
import { trialsIn } from './trials.ts';

const planned = (failure: string, request: string, sort: Planned['sort'] & string, expectedMs: number): Planned => ({
  trial: trialOf(failure, request, { status: 'skipped', tries: 0, isPlanned: true }),
  ...{ sort, expectedMs },
});
const trials = [
  planned('lost-response', 'POST /a', 'loss', 1000),
  planned('lost-requests', 'POST /a', 'loss', 300_000),
  planned('kill-caller', 'POST /a', 'kill', 5000),
  planned('retry-storm', 'fail', 'storm', 20_000),
  planned('retry-storm', 'stall', 'storm', 20_000),
];
const log: Log = [
  { is: 'began', atMs: 0, settings: { horizonMs: 25_000, acceptFile: '' }, held: [] },
  { is: 'planned', atMs: 0, trials },
  ...[0, 2, 3].map((at) => ({
    ...({ is: 'tried', atMs: 0, trial: trials[at]?.trial.name ?? '', ms: 0 } as const),
    ...{ retries: false, isDisturbed: false, mayRetry: false, isAged: false },
  })),
];

it.each<[Place, string]>([
  [{ lane: 1, hasCompany: false }, 'lost-requests'],
  [{ lane: 1, hasCompany: true }, 'lost-requests'],
  [{ lane: 1, hasCompany: true, hasThird: true }, 'retry-storm'],
  [{ lane: 3, hasCompany: false }, 'lost-requests'],
])('one lane tries giving up before a kind gets a second trial: %j goes on with %s', (place, failure) => {
  const next = inTurn(log, trialsIn(log), place).find(({ nextTry }) => nextTry !== undefined);
  expect(next?.trial.failures[0]?.failure).toBe(failure);
});

const orderIn = (lane: number, all: readonly Planned[], pace?: Place['pace']): readonly number[] => {
  const fresh: Log = [...log.slice(0, 1), { is: 'planned', atMs: 0, trials: all }];
  return inTurn(fresh, trialsIn(fresh), { lane, hasCompany: false, ...(pace && { pace }) }).map(({ trial }) =>
    all.findIndex((one) => one.trial.name === trial.name),
  );
};

it('makes the second faults that no other lane knows of before trials that any could take', () => {
  const [pause, loss] = [planned('pause-leader', 'a', 'pause', 200_000), planned('lost-response', 'a', 'loss', 1000)];
  const kill = planned('kill-caller', 'a', 'kill', 5000);
  const pair = { ...kill, trial: { ...kill.trial, failures: [...pause.trial.failures, ...kill.trial.failures] } };
  expect(orderIn(4, [loss, pair, pause])).toEqual([2, 1, 0]);
});

it('leaves the pauses with a second node to the end, except in a late lane', () => {
  const twin = { ...planned('pause-leader', 'a', 'pause', 200_000), secondNode: 'worker' };
  const all = [twin, planned('lost-response', 'a', 'loss', 1000), planned('retry-storm', 'fail', 'storm', 20_000)];
  expect([orderIn(2, all), orderIn(5, all)]).toEqual([
    [2, 1, 0],
    [2, 0, 1],
  ]);
});

it('makes what it has claimed before it changes its copy', () => {
  const twin = { ...planned('pause-leader', 'a', 'pause', 50_000), secondNode: 'worker' };
  const own = planned('pause-leader', 'b', 'pause', 5000);
  const fresh: Log = [...log.slice(0, 1), { is: 'planned', atMs: 0, trials: [twin, own] }];
  const [first] = inTurn(fresh, trialsIn(fresh), {
    lane: 5,
    hasCompany: true,
    isOwn: (name) => name === own.trial.name,
  });
  expect(first?.trial.name).toBe(own.trial.name);
});

it.each([
  [20_000, 1],
  [60_000, 0],
])(
  'begins the pauses with a second node before they would outlast the other lanes: starts of %i ms',
  (startMs, first) => {
    const twin = { ...planned('pause-leader', 'a', 'pause', 50_000), secondNode: 'worker' };
    expect(orderIn(2, [twin, planned('lost-response', 'a', 'loss', 300_000)], { lanes: 3, startMs })[0]).toBe(first);
  },
);
