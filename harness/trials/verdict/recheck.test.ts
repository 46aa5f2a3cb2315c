import { expect, it } from 'vitest';
import type { Exploration } from '../../../core/evidence/exploration.ts';
import {
  lostMail,
  lostMailAndStamp,
  lostStamp,
  type Met,
  member,
  teamExplored,
  teamSeams,
} from '../../../core/evidence/test-support/findings.ts';
import { findingsOf } from '../../../reports/findings/index.ts';
import type { Log } from './log.ts';
import { recheckedIn, widening } from './recheck.ts';

const [gap, commit] = ['api>db INSERT members', 'api>db COMMIT(INSERT teams, INSERT members)'];
const lockedOut = { kind: 'locked out', harmed: member } as const;
const mail: Met = ['api>smtp DATA', { kind: 'lost', harmed: lostMail }];
const earlier = teamExplored([[gap, lockedOut], mail]);
const recheck = { earlier, ids: findingsOf(earlier).flatMap(({ id }, at) => (at === 0 ? id : [])) };
const inTransaction = teamSeams.toSpliced(3, 0, commit);
const doubled = { harmed: { table: 'teams', is: 'doubled', of: 'row' } } as const;
const withoutMembers = { journeys: earlier.journeys.map((one) => ({ ...one, effects: ['teams'] })) };

it.each<[string, Met[], string, Partial<Exploration>?]>([
  ['its trial holds', [[gap]], 'fixed'],
  ['its step has only another old finding', [[gap], [commit], mail], 'fixed'],
  ['a column that it is not about is a question', [[gap, undefined, { suspects: ['members.tries'] }]], 'fixed'],
  ['it comes again', [[gap, lockedOut]], 'still there'],
  ['it comes at a new request of its step', [[gap], [commit, lockedOut]], 'still there'],
  ['it has only been accepted', [[gap, { ...lockedOut, ruling: { is: 'accepted', because: 'so' } }]], 'still there'],
  ['the fix breaks another promise', [[gap], [commit, doubled]], 'still there'],
  ['the fix has an ending to review', [[gap, { ...doubled, kind: 'review' }]], 'could not tell'],
  ['its trial is not reached', [[gap, undefined, { status: 'not reached' }], [commit]], 'could not tell'],
  ['no trial is run', [], 'could not tell'],
  ['its table is ignored now', [[gap]], 'could not tell', { ignored: ['members'] }],
  ['its table is a question now', [[gap, undefined, { suspects: ['members'] }]], 'could not tell'],
  ['the write is gone altogether', [[gap]], 'could not tell', withoutMembers],
  ['the run has a new doubt', [[gap]], 'could not tell', { doubts: ['it was stopped'] }],
])('a finding of which %s', (_, met, result, rest) => {
  const seams = rest?.journeys ? teamSeams : inTransaction;
  expect(recheckedIn(teamExplored(met, seams, rest), recheck).map((one) => one.result)).toEqual([result]);
});

it('can not tell of a finding that did not come each time before', () => {
  const erratic = teamExplored([[gap, { ...lockedOut, isConfirmed: false }]]);
  expect(recheckedIn(teamExplored([[gap]]), { ...recheck, earlier: erratic })[0]?.result).toBe('could not tell');
});

it.each([
  ['before its trials', ['doubt', 'planned'], 'fixed'],
  ['in its trials', ['planned', 'doubt'], 'could not tell'],
  ['before and in its trials', ['doubt', 'planned', 'doubt'], 'could not tell'],
])('names a doubt that the earlier run had too, and that came %s', (_, kinds, result) => {
  const text = 'worker ended by itself';
  const had = { ...recheck, earlier: { ...earlier, doubts: [text] } };
  const lane = kinds.map((is) => ({ is, text })) as unknown as Log;
  expect(recheckedIn(teamExplored([[gap]], teamSeams, { doubts: [text] }), had, lane)).toMatchObject([
    { result, why: expect.stringContaining(text) },
  ]);
});

it('tries the whole step of a finding whether or not its requests have changed, and no other', () => {
  const chosenWith = (seams: string[]) => {
    const { trials, journeys } = teamExplored(
      seams.map((seam) => [seam]),
      seams,
    );
    return trials.filter(widening(recheck, journeys)).length;
  };
  expect(chosenWith(teamSeams)).toBe(4);
  expect(chosenWith(inTransaction)).toBe(5);
  expect(chosenWith(teamSeams.with(0, 'client>api POST /groups'))).toBe(teamSeams.length);
});

it.each([
  ['the same finding', lockedOut, 'still there'],
  ['another one', doubled, 'could not tell'],
] as const)('is not fixed if a trial that --fail-fast had left out shows %s', (_, ending, result) => {
  const stopped = teamExplored(
    [
      [gap, lockedOut],
      [commit, undefined, { status: 'skipped' }],
    ],
    inTransaction,
  );
  const now = teamExplored([[gap], [commit, ending]], inTransaction);
  expect(recheckedIn(now, { ...recheck, earlier: stopped })[0]?.result).toBe(result);
});

it.each([
  [
    'a lost mail is not fixed while an ending that was filed under it stays',
    lostMailAndStamp,
    undefined,
    'could not tell',
  ],
  ['a missing time is still there if it is now filed under a lost mail', undefined, lostMailAndStamp, 'still there'],
])('%s', (_, before, now, result) => {
  const explored = (ending: Met[1]) =>
    teamExplored([
      [gap, lostStamp],
      ['api>smtp DATA', ending && { ...ending, kind: 'review' }],
    ]);
  const ids = findingsOf(explored(before)).map(({ id }) => id);
  expect(recheckedIn(explored(now), { earlier: explored(before), ids })).toMatchObject([{ result }]);
});

it('does not call a crash fixed while its line still throws another message', () => {
  const crashing = (...ids: string[]) =>
    teamExplored([[gap, undefined, { crashes: ids }]], teamSeams, {
      crashes: ids.map((id) => ({ id, role: 'api', exit: '1', stack: [`Error: ${id}`, 'at pay (api.js:3:1)'] })),
    });
  const before = crashing('closed', 'reset');
  const results = [crashing('reset'), crashing()].map(
    (now) => recheckedIn(now, { earlier: before, ids: findingsOf(before).map(({ id }) => id) })[0]?.result,
  );
  expect(results).toEqual(['still there', 'fixed']);
});
