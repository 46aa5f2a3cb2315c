import { describe, expect, it } from 'vitest';
import type { Ending, Seam, Trial } from '../../core/evidence/exploration.ts';
import { lostMail, member, teamExplored } from '../../core/evidence/test-support/findings.ts';
import { findingsOf } from './index.ts';

const step = { from: 'client', to: 'api', request: 'POST /teams' };
const toDb = (from: string, request: string, more: Partial<Seam> = {}): Seam => ({ from, to: 'db', request, ...more });

function findingAt(failure: string, seam: Seam, ending: Partial<Ending>, seams: Seam[], trial: Partial<Trial> = {}) {
  const met = ['a>b c', ending, { failures: [{ failure, seam, inWords: '' }], ...trial }] as const;
  return findingsOf(teamExplored([met], [], { journeys: [{ name: 'team', seams, effects: [] }] }))[0];
}

describe('a lease', () => {
  const dropped = { kind: 'unfinished', fix: 'lease' } as const;
  const claim = toDb('worker', 'UPDATE jobs (poll)');
  const expiring = { ...claim, statement: 'update jobs set t = now() where t < now() - interval ?' };

  it.each<[string, string, Seam[], Partial<Trial>, string | undefined]>([
    ['a worker whose claim never ends', 'kill-caller', [claim], {}, 'lease'],
    ['one that releases something', 'kill-caller', [claim, toDb('worker', 'UPDATE releases')], {}, 'lease'],
    ['one that reads its lease', 'kill-caller', [claim, toDb('worker', 'SELECT lease')], {}, undefined],
    ['one whose claim expires', 'kill-caller', [expiring], {}, undefined],
    ['one whose jobs came back when they were aged', 'kill-caller', [claim], { isAged: true }, undefined],
    ['a consumer of a broker', 'kill-caller', [toDb('worker', 'deliver jobs'), claim], {}, undefined],
    ['one that has given up', 'lost-requests', [claim], {}, undefined],
  ])('for %s', (_, failure, seams, trial, fix) =>
    expect(findingAt(failure, claim, dropped, [step, ...seams], trial)?.fix).toBe(fix),
  );
});

describe('an outbox', () => {
  const lost = { kind: 'lost', harmed: lostMail, fix: 'outbox' } as const;
  const send = { from: 'api', to: 'smtp', request: 'DATA' };
  const outbox = toDb('api', 'INSERT outbox');

  it.each<[string, Seam, Seam[], string | undefined]>([
    ['a service without one', send, [send], 'outbox'],
    ['one that has one, and fails at the step of its customer', step, [outbox, send], undefined],
    ['a relay of another name', send, [{ ...send, during: 'after api has got work by UPDATE box (poll)' }], undefined],
    ['an outage, which has no seam', { from: '', to: 'smtp', request: '' }, [send], undefined],
  ])('for %s', (_, failed, seams, fix) => expect(findingAt('error', failed, lost, [step, ...seams])?.fix).toBe(fix));
});

describe('a key that was kept', () => {
  const doubled = { kind: 'doubled', fix: 'idempotency-key', story: { hasStableKeys: true } } as const;
  const during = 'while api serves POST /teams';
  const [check, insert] = [toDb('api', 'SELECT members', { during }), toDb('api', 'INSERT members', { during })];

  it.each<[string, string, Seam[], Ending['kind'], string | undefined]>([
    ['and is looked up, if tries overlap', 'overlapping-retry', [check, insert], 'doubled', 'lock-or-constraint'],
    ['and is not looked up', 'overlapping-retry', [insert], 'doubled', 'enforced-key'],
    ['in tries that follow each other', 'lost-response', [check, insert], 'doubled', 'enforced-key'],
    ['where nothing is doubled', 'lost-response', [check, insert], 'review', undefined],
  ])('%s', (_, failure, seams, kind, fix) => {
    const ending = { ...doubled, kind, harmed: { ...member, is: 'doubled' } } as const;
    expect(findingAt(failure, insert, ending, [step, ...seams])?.fix).toBe(fix);
  });
});

it.each<[Partial<Seam>, string]>([
  [{ isWritingRead: true }, 'GET /confirm'],
  [{}, 'POST /teams'],
])('a title names the GET after a POST only if that has caused the work: %j', (mark, name) => {
  const insert = toDb('worker', 'INSERT members');
  const seams = [step, { ...step, request: 'GET /confirm', ...mark }, insert];
  const ending = { kind: 'doubled', harmed: { ...member, is: 'doubled' } } as const;
  expect(findingAt('lost-response', insert, ending, seams)?.headline).toContain(`${name} can write`);
});
