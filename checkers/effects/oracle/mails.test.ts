import { describe, expect, it } from 'vitest';
import type { StandInCall } from '../../../core/evidence/stand-ins.ts';
import { changesBetween, tablesOfCalls } from '../../../harness/learn/effects/changes.ts';
import { Masks } from '../../../harness/learn/effects/masks.ts';
import { failureKinds } from '../../../harness/plan/failures.ts';
import { leaveSenderInDoubt } from '../../../harness/plan/mail-senders.ts';
import type { PlannedFailure } from '../../../harness/plan/plan.ts';
import type { SeenSeam } from '../../../harness/plan/seams.ts';
import { compare } from './compare.ts';
import { judge } from './judge.ts';

type Call = Pick<StandInCall, 'standIn' | 'method' | 'path' | 'body' | 'status'>;

const mail = (to: readonly string[], status = 250): Call => ({
  standIn: 'smtp.example',
  method: 'DATA',
  path: to.join(),
  body: JSON.stringify({ to, subject: 'Welcome', text: 'Hello' }),
  status,
});
const welcome = mail(['ann@shop.example']);
const charge: Call = { standIn: 'pay.example', method: 'POST', path: '/charges', body: '{}', status: 201 };

function changesOf(calls: readonly Call[]) {
  const whole = calls.map((call, at) => ({ ...call, id: `${at}`, headers: {}, responseBody: '', isEffect: true, at }));
  return changesBetween({ tables: [], unread: [] }, { tables: tablesOfCalls(whole), unread: [] });
}

function endingOf(calls: readonly Call[], mayRepeatMail: boolean, usual = [charge, welcome], overruled = '') {
  const masks = new Masks(() => false);
  masks.learn([usual, usual, usual].map(changesOf));
  const steps = [{ name: 'signup', outcome: 'ok', attempts: 1 }] as const;
  const reference = { steps, states: [[], masks.effectsOf(changesOf(usual))], path: [] };
  const { compared, differences } = compare(steps, masks.effectsOf(changesOf(calls)), reference, {
    isWritten: () => true,
    isNamed: () => false,
  });
  return { ...compared, ...judge({ ...compared, ...differences, mayRepeatMail }, (id) => id === overruled) };
}

describe('after success, an ending', () => {
  it.each<[string, readonly Call[], boolean, string | undefined]>([
    ['the mail', [charge, welcome], true, undefined],
    ['no mail', [charge], true, 'lost'],
    ['a second mail of a sender in doubt', [charge, welcome, welcome], true, 'review'],
    ['a second mail of a sender who could know', [charge, welcome, welcome], false, 'doubled'],
    ['a second mail and a second charge', [welcome, welcome, charge, charge], true, 'doubled'],
    ['a second mail and no charge', [welcome, welcome], true, 'lost'],
    ['a mail whose reply nobody saw', [charge, mail(['ann@shop.example'], 0)], true, 'review'],
  ])('with %s', (_, calls, mayRepeatMail, kind) => expect(endingOf(calls, mayRepeatMail).kind).toBe(kind));

  it('asks about a repeated mail by its recipient and subject, and never suggests ignoring mails', () => {
    const line = 'smtp.example/mails subject=Welcome to=ann@shop.example';
    expect(endingOf([charge, welcome, welcome], true)).toMatchObject({
      summary: `an email is sent again, because its sender can't know that it arrived: ${line}`,
      with: [line],
      ignorable: [],
    });
  });

  it('has lost a mail that only one of its recipients got', () => {
    expect(endingOf([welcome], true, [mail(['ann@shop.example', 'bob@shop.example'])])).toMatchObject({
      kind: 'lost',
      without: ['smtp.example/mails subject=Welcome to=bob@shop.example'],
    });
  });
});

it.each([
  ['a failure of the mail', 2, [], true],
  ['a failure of its next write', 3, [], true],
  ['its own end', 0, ['worker'], true],
  ['a failure of its request before the mail', 1, [], false],
  ['a failure at another service', 0, [], false],
  ['the end of another service', 0, ['api'], false],
])('%s leaves a worker that sends mail in doubt', (_, at, ended, isInDoubt) => {
  const worker = { from: 'worker', to: 'db' };
  const all = [{ from: 'api', to: 'db' }, worker, { ...worker, to: 'smtp', view: { protocol: 'smtp' } }, worker];
  const seams = all.map((seam, atMs) => ({ ...seam, atMs })) as SeenSeam[];
  const failure = {
    kind: failureKinds.find(({ name }) => name === 'lost-response'),
    seam: seams[at],
  } as PlannedFailure;
  expect(leaveSenderInDoubt([failure], seams, [], ended)).toBe(isInDoubt);
});

it('a second mail of a sender in doubt is doubled once that excuse is overruled', () => {
  expect(endingOf([charge, welcome, welcome], true, undefined, 'mail-in-doubt').kind).toBe('doubled');
});

it('says of two equal mails how many there are', () => {
  const twice = [welcome, welcome];
  expect(endingOf([welcome], false, twice).summary).toContain('smtp.example/mails got only 1 of 2');
  expect(endingOf([...twice, welcome], false, twice).summary).toMatch(/^there are 3 like smtp.* instead of 2$/);
});
