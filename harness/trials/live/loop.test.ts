/** What the loop of attempts leaves in the log, and shows meanwhile. */
import { describe, expect, it } from 'vitest';
import { Oracle } from '../../../checkers/effects/oracle/assess.ts';
import { loadBaseline, loadObservation } from '../../../checkers/effects/oracle/stored.ts';
import type { RunningSystem } from '../../learn/instance/running-system.ts';
import { entriesOf, type Fact, type Log } from '../verdict/log.ts';
import { assertFollows } from '../verdict/transitions.ts';
import { plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, lostCharge, teamRulings } from './test-support/index.ts';

const lostRequest = 'order: lost-request api>pay.example POST /charges';
const explored = await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, { only: [lostCharge, lostRequest] });
const log: Log = JSON.parse(JSON.stringify(explored.log));

it('numbers all attempts, and leaves enough of each to judge it again', () => {
  const journeys = explored.journeys.map((journey) => [journey.name, loadBaseline(journey)] as const);
  const oracle = new Oracle(new Map(journeys), teamRulings);
  const judged = entriesOf(log, 'attempted').map((one) => [
    one.attempt,
    one.purpose,
    one.trial,
    oracle.assess(loadObservation(one)).finding?.kind,
  ]);
  expect(judged).toEqual([
    [1, 'trial', lostCharge, 'doubled'],
    [2, 'probe', undefined, undefined],
    [3, 'repetition', lostCharge, 'doubled'],
    [4, 'probe', undefined, undefined],
    [5, 'trial', lostRequest, undefined],
    [6, 'probe', undefined, undefined],
  ]);
});

describe('the log refuses', () => {
  const first = { trial: lostCharge, retries: false, attempt: 1 };
  it.each([
    ['a second beginning', log[0], 'begins once'],
    ['an attempt whose number is taken', entriesOf(log, 'attempted')[0], 'attempt 1 follows attempt 6'],
    ['the ending of a probe as that of a trial', { is: 'observed', ...first, attempt: 2 }, 'was not one at'],
    ['a try without an attempt', entriesOf(log, 'tried')[0], 'without an attempt'],
    ['an attempt that confirms itself', { is: 'checked', check: { of: first }, again: 1 }, 'no repetition'],
    ['a confirmation by another trial', { is: 'checked', check: { of: first }, again: 5 }, 'no repetition'],
  ])('%s', (_, fact, message) => {
    expect(() => assertFollows(log, fact as Fact)).toThrow(message);
  });
});

it('says in the progress line which run it learns from, that it probes, and that it restarts the system', async () => {
  const shown = new Set<string>();
  const system = (simulated: RunningSystem, progress: () => readonly string[]): RunningSystem => ({
    ...simulated,
    visit(...given) {
      for (const part of progress()) shown.add(part);
      return simulated.visit(...given);
    },
  });
  await exploreSimulated({ ...plainShop, mistake: 'broken for good' }, { only: [lostCharge], system });
  expect([...shown]).toEqual(expect.arrayContaining(['trial: journey', 'probe: journey', 'restarting the system']));
  expect([...shown].filter((part) => part.startsWith('run '))).toEqual(
    [1, 2, 3, 4, 5, 6].map((run) => `run ${run} of 6`),
  );
});
