import { expect, it } from 'vitest';
import type { Ending, Harmed } from '../../core/evidence/exploration.ts';
import {
  lostMail,
  lostMailAndStamp,
  lostStamp,
  type Met,
  member,
  teamExplored,
  teamSeams,
} from '../../core/evidence/test-support/findings.ts';
import { dueQuestionsOf, findingsOf, findingsWithIds } from './index.ts';

const lockedOut = { kind: 'locked out', harmed: member } as const;
const mail = { kind: 'lost', harmed: lostMail, fix: 'outbox' } as const;
const findings = (...met: Met[]) => findingsOf(teamExplored(met));

it('makes one finding of all lost mails, and one of each step that can lose a row', () => {
  const found = findings(
    ['api>smtp DATA', mail],
    ['api>smtp DATA #2', { ...mail, kind: 'half done' }],
    ['api>db INSERT teams', { ...lockedOut, kind: 'half done' }],
    ['api>db INSERT members', lockedOut],
    ['api>db INSERT members #2', lockedOut],
  );
  expect(found.map(({ endings }) => endings.map(({ id }) => id).join())).toEqual(['3,2', '4', '0,1']);
  expect(found.map(({ headline, fix, policy }) => [headline, fix, policy?.is])).toEqual([
    [expect.stringMatching(/^Locked out: POST \/teams .*teams.*members/), 'one-transaction', undefined],
    [expect.stringMatching(/^Locked out: POST \/join /), 'one-transaction', undefined],
    ['Lost: POST /teams can report success although an email is missing', 'outbox', 'best-effort'],
  ]);
});

it('keeps the id of a finding when its trials, its kind and its words change', () => {
  const [before] = findings(['api>db INSERT members', lockedOut]);
  const [other, after] = findings(
    ['api>db INSERT teams', { ...lockedOut, kind: 'half done', summary: '3 others' }],
    ['api>smtp DATA', mail],
  );
  expect(after?.id).toBe(before?.id);
  expect(other?.id).not.toBe(before?.id);
});

it('puts money first, then what fails the run, then the rest by harm, and what is settled last', () => {
  const endings: Partial<Ending>[] = [
    { ...lockedOut, harmed: { ...member, table: 'known' }, knownBecause: '' },
    { kind: 'review', harmed: { table: 'other', is: 'different', of: 'row' } },
    mail,
    { kind: 'stale', fix: 'expiry' },
    { kind: 'half done', harmed: member },
    { kind: 'half done', harm: 'money', harmed: { ...member, table: 'orders' } },
  ];
  const crashes = [{ id: 'c', role: 'api', exit: '1', stack: ['Error: reset'] }];
  const met = endings.map((ending, at): Met => ['api>db INSERT teams', ending, { name: `trial ${at}` }]);
  const found = findingsOf(teamExplored(met, undefined, { crashes }));
  expect(found.map(({ endings: [lead], crash }) => lead?.id ?? crash?.id).join()).toBe('5,3,2,4,c,1,0');
});

it('names reconciliation only for money that a provider has taken', () => {
  const money = { harm: 'money', isOutside: true, harmed: member } as const;
  const fixOf = (ending: Partial<Ending>) => findings(['api>db INSERT teams', ending])[0]?.fix;
  expect(fixOf({ ...money, kind: 'half done' })).toBe('reconciliation');
  expect(fixOf({ ...money, kind: 'lost', fix: 'outbox' })).toBe('one-transaction');
});

it('cuts no name or difference in a headline, but only the message of a check', () => {
  const long = 'x'.repeat(500);
  const headlineOf = (ending: Partial<Ending>) => findings(['api>db INSERT teams', ending])[0]?.headline;
  expect(headlineOf({ kind: 'locked out', harmed: { ...member, table: long, left: long } })).not.toContain('…');
  expect(headlineOf({ kind: 'review', summary: long })).toContain(long);
  expect(headlineOf({ kind: 'check', summary: long })?.length).toBeLessThanOrEqual(180);
});

it('ranks a declined charge as money and names its harm, although it is only to review', () => {
  const declined = { kind: 'review', harm: 'money', declinedCharge: 'it took effect' } as const;
  expect(findings(['api>smtp DATA', mail], ['api>db INSERT teams', declined])[0]).toMatchObject({
    headline: 'Charged, but declined: it took effect',
    verdict: 'unknown',
    fix: 'reconciliation',
  });
});

const [publish, deliver, ack] = ['api>mq publish jobs', 'worker>mq deliver jobs', 'worker>mq ack jobs'];
const [insert, commit, send] = ['worker>db INSERT members', 'worker>db COMMIT(INSERT members)', 'worker>smtp DATA'];

it.each([
  ['acknowledges before its COMMIT', [deliver, insert, ack, commit], commit, member, 'late-acknowledgement'],
  ['acknowledges before it sends', [deliver, ack, send], ack, lostMail, 'late-acknowledgement'],
  ['never gets the message', [deliver, ack, send], publish, lostMail, 'outbox'],
  ['never gets the message for its row', [deliver, insert, commit, ack], publish, member, 'outbox'],
  ['has the message, and acknowledges last', [deliver, send, ack], send, lostMail, undefined],
  ['has acknowledged another message', [deliver, `${deliver} #2`, ack, send, `${ack} #2`], send, lostMail, undefined],
])('advises by the order of its requests if a worker %s', (_, job, failed, harmed, fix) => {
  const explored = teamExplored([[failed, { ...mail, harmed }]], ['client>api POST /teams', publish, ...job]);
  expect(findingsOf(explored)[0]?.fix).toBe(fix);
});

it('names the line of the failed request, and that which has written the other half', () => {
  const { journeys, ...rest } = teamExplored([['api>db INSERT members', lockedOut]]);
  const withLines = journeys.map((one) => ({
    ...one,
    seams: one.seams.map((seam, line) => ({ ...seam, sites: [{ file: 'a.js', line }] })),
  }));
  expect(findingsOf({ ...rest, journeys: withLines })[0]?.sites).toEqual([
    { file: 'a.js', line: 2, request: 'INSERT members', callers: [] },
    { file: 'a.js', line: 1, request: 'INSERT teams', callers: [] },
  ]);
});

it.each([
  ['one line sends', [7, 7], [7]],
  ['several lines send', [7, 8], []],
])('names the line of a storm if %s the request that was multiplied', (_, lines, expected) => {
  const multiplied = { from: 'api', to: 'pay', request: 'POST /charges' };
  const seams = [
    { ...multiplied, request: 'POST /holds', sites: [{ file: 'a.go', line: 1 }] },
    ...lines.map((line, at) => ({
      ...multiplied,
      request: `POST /charges${at ? ' #2' : ''}`,
      sites: [{ file: 'a.go', line }],
    })),
  ];
  const explored = teamExplored([['api>pay POST /holds', { kind: 'check', checker: 'storms', multiplied }]], [], {
    journeys: [{ name: 'team', seams, effects: [] }],
  });
  expect(findingsOf(explored)[0]?.sites.map(({ line }) => line)).toEqual(expected);
});

it.each([
  ['its stale write', 'members', [2, 1]],
  ['the call', 'pay/charges', [1]],
])('names first the line of %s, if that has done the harm after a pause before a call', (_, table, expected) => {
  const seams = [
    { from: 'api', to: 'db', request: 'UPDATE teams' },
    { from: 'api', to: 'pay', request: 'POST /charges' },
    { from: 'api', to: 'db', request: 'UPDATE teams #2' },
  ].map((seam, line) => ({ ...seam, sites: [{ file: 'a.go', line }] }));
  const ending = { kind: 'doubled', harmed: { table, is: 'doubled', of: 'row' }, staleWrite: 'UPDATE teams' } as const;
  const explored = teamExplored([['api>pay POST /charges', ending]], [], {
    journeys: [{ name: 'team', seams, effects: [] }],
  });
  expect(findingsOf(explored)[0]?.sites.map(({ line }) => line)).toEqual(expected);
});

it('names first the call that has taken effect in another service, if its caller fails afterwards', () => {
  const seams = [
    { from: 'client', to: 'api', request: 'POST /teams' },
    { from: 'api', to: 'store', request: 'PUT /a' },
    { from: 'store', to: 'db', request: 'INSERT members', during: 'while store serves PUT /a' },
    { from: 'api', to: 'db', request: 'COMMIT(INSERT teams)' },
  ].map((seam, line) => ({ ...seam, sites: [{ file: 'a.go', line }] }));
  const explored = teamExplored(
    [['api>db COMMIT(INSERT teams)', { kind: 'doubled', harmed: { table: 'members', is: 'doubled', of: 'row' } }]],
    [],
    {
      journeys: [{ name: 'team', seams, effects: [] }],
    },
  );
  expect(findingsOf(explored)[0]?.sites.map(({ line }) => line)).toEqual([1, 3, 2]);
});

it('names an email by its subject', () => {
  const lost = (subject: string): Met => [
    'api>smtp DATA',
    { ...mail, without: [`smtp/mails subject=${subject} to=a`] },
  ];
  expect(findings(lost('Site_is_down'))[0]?.headline).toContain('although the email "Site is down" is missing');
  expect(findings(lost('Welcome'), lost('Invoice'))[0]?.headline).toContain('an email such as "Welcome"');
});

it('advises no transaction across two services, and no expiry without a stale read', () => {
  const seams = ['client>api POST /teams', 'hr>db INSERT teams', 'api>db INSERT members'];
  const fixOf = (ending: Partial<Ending>) =>
    findingsOf(teamExplored([['api>db INSERT members', ending]], seams))[0]?.fix;
  expect(fixOf(lockedOut)).toBe('idempotency-key');
  expect(fixOf({ ...lockedOut, kind: 'half done' })).toBeUndefined();
  expect(fixOf({ kind: 'review', fix: 'expiry' })).toBeUndefined();
  expect(fixOf({ kind: 'stale', fix: 'expiry' })).toBe('expiry');
});

it('offers neither best-effort nor an outbox for a charge that a failed step has not made', () => {
  const harmed = { table: 'pay.example/charges', is: 'missing', of: 'call' } as const;
  expect(findings(['api>db INSERT teams', { kind: 'half done', harmed }])).toMatchObject([
    { fix: undefined, policy: undefined },
  ]);
});

it('files a missing time under the lost mail that lacks it too, and offers one policy for both', () => {
  const found = findings(['api>db INSERT members', lostStamp], ['api>smtp DATA', lostMailAndStamp]);
  expect(found).toMatchObject([
    { endings: [{ id: '1' }, { id: '0' }], policy: { names: ['smtp/mails', 'teams.mailed'] } },
  ]);
});

it.each<[string, Met, Partial<Ending>]>([
  ['the mail is of another step', ['api>smtp DATA #2', lostMailAndStamp], {}],
  ['the lost mail has the time', ['api>smtp DATA', mail], {}],
  ['the lost mail is known', ['api>smtp DATA', { ...lostMailAndStamp, knownBecause: '' }], {}],
  ['it has no excuse', ['api>smtp DATA', lostMailAndStamp], { excuses: [] }],
])('keeps a missing time apart if %s', (_, other, own) =>
  expect(findings(['api>db INSERT members', { ...lostStamp, ...own }], other)).toHaveLength(2),
);

it('still finds a missing time by its own id', () => {
  const stamp: Met = ['api>db INSERT members', lostStamp];
  const ids = findings(stamp).map(({ id }) => id);
  expect(findingsWithIds(teamExplored([stamp, ['api>smtp DATA', lostMailAndStamp]]), ids)).toMatchObject([
    { endings: [{ id: '0' }] },
  ]);
});

it.each<[string, Met[1][], string[]]>([
  ['fails the run', [mail], []],
  ['fails the run, and in one that passes', [mail, undefined], ['mail_log']],
  ['is only to review', [{ ...mail, kind: 'review' }], ['mail_log']],
  ['is known', [{ ...mail, knownBecause: '' }], ['mail_log']],
  ['is accepted', [{ ...mail, ruling: { is: 'accepted', because: 'so' } }], ['mail_log']],
])('of a log that differs in a trial that %s', (_, endings, due) => {
  const met = endings.map(
    (ending, at): Met => ['api>smtp DATA', ending, { name: `trial ${at}`, suspects: ['mail_log'] }],
  );
  expect(dueQuestionsOf(teamExplored(met)).map(({ name }) => name)).toEqual(due);
});

it('advises no key where the key was stable, and no outbox to a service that has one', () => {
  const fixOf = (ending: Partial<Ending>, ...seams: string[]) =>
    findingsOf(teamExplored([['api>smtp DATA', ending]], [...teamSeams, ...seams]))[0]?.fix;
  const doubled = { kind: 'doubled', fix: 'idempotency-key' } as const;
  expect([fixOf(doubled), fixOf({ ...doubled, story: { hasStableKeys: true } })]).toEqual([
    'idempotency-key',
    'enforced-key',
  ]);
  expect([fixOf(mail, 'other>db INSERT outbox'), fixOf(mail, 'api>db INSERT outbox')]).toEqual(['outbox', undefined]);
});

it('makes one finding of a call that is settled alike whether its requests or its responses were all lost', () => {
  const met = (failure: string, state: string, harmed: Harmed): Met => [
    'api>smtp DATA',
    { kind: 'review', harmed, with: [`teams state=${state}`] },
    { name: failure, failures: [{ failure, seam: { from: 'api', to: 'smtp', request: 'DATA' }, inWords: '' }] },
  ];
  const unheard = met('lost-responses', 'failed', { table: 'teams', is: 'different', of: 'row' });
  expect(['failed', 'new'].map((state) => findings(unheard, met('lost-requests', state, lostMail)).length)).toEqual([
    1, 2,
  ]);
});

it('names the line at which the receiver of a failed call writes, although it writes that table elsewhere too', () => {
  const site = (line: number) => [{ file: 'app.js', line }];
  const seams = [
    { from: 'client', to: 'api', request: 'POST /teams' },
    { from: 'store', to: 'db', request: 'UPDATE members', during: 'while store serves PUT /a', sites: site(1) },
    { from: 'api', to: 'store', request: 'PUT /b', sites: site(2) },
    { from: 'store', to: 'db', request: 'UPDATE members #2', during: 'while store serves PUT /b', sites: site(3) },
  ];
  const explored = teamExplored([['api>store PUT /b', lockedOut]], [], {
    journeys: [{ name: 'team', seams, effects: [] }],
  });
  expect(findingsOf(explored)[0]?.sites.map(({ line }) => line)).toEqual([2, 3]);
});

it('makes one finding of a crash, its other messages, its trace in the log and the outage that follows', () => {
  const crashOf = (id: string, ...stack: string[]) => ({ id, role: 'api', exit: '1', stack });
  const crashes = [
    crashOf('a', 'Error: reset', 'at pay (api.js:3:1) {'),
    crashOf('b', 'Error: closed', 'at pay (api.js:3:1)'),
    crashOf('c', '}'),
    crashOf('d', 'TypeError', 'at ship (api.js:9:1)'),
  ];
  const met = (ending: Partial<Ending>, ...own: string[]): Met => [
    'api>db INSERT teams',
    ending,
    { name: ending.summary ?? '', crashes: own },
  ];
  const all = [
    met({ kind: 'died', summary: 'api ends, and has no restart policy' }, 'b'),
    met({ kind: 'check', checker: 'storms', summary: "the system doesn't recover after an outage of db" }, 'c'),
    met({ kind: 'check', checker: 'log-pattern', summary: 'api printed a panic' }),
    met({ kind: 'check', checker: 'log-pattern', summary: 'api printed corrupted data' }),
  ];
  const found = findingsOf(teamExplored(all, undefined, { crashes }));
  expect(found.map(({ crash, endings, verdict }) => [crash?.id, endings.length, verdict].join()).sort()).toEqual([
    ',1,invalid',
    'a,3,invalid',
    'd,0,valid',
  ]);
});

it.each<[string, Partial<Ending>, Partial<Ending>]>([
  ['an accepted ending and a harm', lockedOut, { ...lockedOut, ruling: { is: 'accepted', because: 'so' } }],
  [
    'a refund whose order is gone, and one whose order stays',
    { kind: 'review', harm: 'money', harmed: { table: 'refunds', is: 'different', of: 'row' }, without: ['orders'] },
    { kind: 'review', harm: 'money', harmed: { table: 'refunds', is: 'different', of: 'row' }, without: [] },
  ],
  [
    'a second charge and a second refund in one table',
    { kind: 'doubled', harmed: { table: 'payments', is: 'doubled', of: 'row' } },
    { kind: 'doubled', harmed: { table: 'payments', is: 'doubled', of: 'row', isRefund: true } },
  ],
  [
    'two harms of one race',
    { isOfRace: true, kind: 'doubled', harmed: { ...member, is: 'doubled' } },
    { isOfRace: true, kind: 'lost update', harmed: { table: 'wallets', is: 'different', of: 'row' } },
  ],
])('gives two ids to %s', (_, one, other) =>
  expect(
    new Set(findings(['api>db INSERT members', one], ['api>db INSERT teams', other]).map(({ id }) => id)).size,
  ).toBe(2),
);

it('lists undone work as compensated, with no advice', () => {
  const ruling = { is: 'accepted', because: '', isByPolicy: true } as const;
  expect(findings(['api>db INSERT members', { kind: 'review', isUndone: true, ruling }])).toMatchObject([
    { verdict: 'valid', headline: 'Compensated: POST /teams can fail, and is then wholly undone', fix: undefined },
  ]);
});
