import { describe, expect, it } from 'vitest';
import { mayStillRemove, outlineOf, type Position, positionAfter, type Surveyed } from './outline.ts';

/** `POST /a > INSERT a` is a request, and a write that it causes. */
const surveyOf = (run: string): Surveyed[] =>
  run.split('; ').map((text): Surveyed => {
    const [name = '', ...caused] = text.split(' > ');
    const protocol = name.includes('/') ? 'http1' : 'postgres';
    return { request: { name, protocol, purpose: 'work', mayWrite: !/^(?:GET|SELECT)/.test(name) }, caused };
  });

/** The part of each request, `f` for a fixture, or `-`. */
function placesOf(run: string): string {
  const all = surveyOf(run);
  const outline = outlineOf(all);
  let position: Position = { parts: 0 };
  const places = all.map(({ request }) => {
    const next = positionAfter(position, request, outline);
    position = next ?? position;
    return String(next?.place ?? '-')[0];
  });
  return places.join('');
}

describe('the parts of a command', () => {
  it.each([
    ['leave out its own SQL', 'TRUNCATE a; POST /a; SELECT a; COMMIT; POST /b; DELETE a', 'f1--1f'],
    ['end at a fixture between two steps', 'POST /a; UPDATE a; POST /b', '1f2'],
    ['set the last deletions apart', 'POST /a; DELETE /a > DELETE a; GET /a; POST /logout', '1222'],
    ['know a deletion by its writes', 'POST /a; POST /forget > COMMIT(DELETE a)', '12'],
    ['end at the clean-up of each test', 'POST /a; DELETE /a; POST /b; DELETE /a', '1234'],
    ['keep a deletion in the middle', 'POST /a; DELETE /a > DELETE a; POST /b', '111'],
    ['keep a deletion that only marks its row', 'POST /a; DELETE /a > UPDATE a', '11'],
    ['know a deletion that responds first', 'POST /a; DELETE /a > UPDATE b; GET /a > DELETE a', '122'],
    ['know two such deletions', 'POST /a; DELETE /a > UPDATE c; DELETE /b > DELETE a > DELETE b', '122'],
    ['keep a checkout that empties the cart', 'POST /a; POST /buy > INSERT b > DELETE a', '11'],
    ['keep the deletion of what a fixture has made', 'INSERT a; DELETE /a > DELETE a; POST /b', 'f12'],
    ['leave out the deletion of what an earlier run has left', 'DELETE /a; POST /a', 'f1'],
    ['keep a first deletion that refunds', 'DELETE /a > DELETE a > POST /refunds; POST /a', '11'],
    ['know a deletion only by a whole word', 'POST /cleanings; POST /a', '11'],
    ['leave out a reset', 'POST /reset > TRUNCATE a; POST /a; POST /test/cleanup', 'f1f'],
    ['keep the reset of a password', 'POST /reset > DELETE codes > INSERT codes; POST /a', '11'],
    ['keep a write that gives a worker its job', 'TRUNCATE a; INSERT jobs > INSERT a; GET /a', 'f11'],
  ])('%s', (_, run, places) => expect(placesOf(run)).toBe(places));
});

it.each([
  ['DELETE /a > UPDATE b', true],
  ['POST /forget', true],
  ['DELETE /a > DELETE a', false],
  ['POST /b > INSERT b', false],
])('waits for a late removal after %s: %s', (last, waits) => {
  expect(mayStillRemove(surveyOf(`POST /a > INSERT a; ${last}`))).toBe(waits);
});
