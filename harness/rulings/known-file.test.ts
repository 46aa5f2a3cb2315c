import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { endings } from '../../checkers/effects/checker.ts';
import type { Ending, Exploration, Trial } from '../../core/evidence/exploration.ts';
import { noEvidence } from '../../core/evidence/run.ts';
import { staleFirstSuffix } from '../../core/evidence/takeover.ts';
import { endingOf, explorationOf, trialOf } from '../../core/evidence/test-support/exploration.ts';
import { temporaryDirectory } from '../../tests/test-support/whole-run.ts';
import { checkLimits } from '../runs/judge/index.ts';
import { readAcceptFile } from './accept-file.ts';
import { withoutKnown } from './known.ts';
import { knownFileOf, readKnown, recordKnown } from './known-file.ts';

const lost = (request: string, rest: Partial<Trial> = {}) =>
  trialOf('lost-response', request, { endings: ['a'], ...rest });

function doubling(trials: Trial[], ending: Partial<Ending> = {}, rest: Partial<Exploration> = {}) {
  return explorationOf(trials, {
    endings: [endingOf(trials[0] as Trial, { isConfirmed: true, harm: 'money', ...ending })],
    ...rest,
  });
}

function recorded(exploration = doubling([lost('POST /charges #2')])) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory.remove());
  const file = path.join(directory.path, 'explore.known.yaml');
  recordKnown(file, exploration);
  const mark = (later: Exploration) => readKnown(file).mark(later);
  const verdictOf = async (one: Exploration) =>
    (await endings.check({ ...noEvidence, workload: 'place', exploration: one }, checkLimits)).verdict;
  return {
    file,
    mark,
    verdictsOf: async (later: Exploration) => [
      await verdictOf(mark(later)),
      await verdictOf(withoutKnown(mark(later))),
    ],
  };
}

it('knows a finding only with the invariants that it was known to break', () => {
  const breaking = (...invariants: string[]) => doubling([lost('POST /charges')], { invariants });
  const { mark } = recorded(breaking('A'));
  const isKnown = (later: Exploration): boolean => mark(later).endings[0]?.knownBecause !== undefined;
  expect([breaking('A'), breaking('B'), breaking('A', 'B')].map(isKnown)).toEqual([true, false, false]);
});

it('knows a script of Redis by its SHA-1, or by its key if the entry has none', () => {
  const isKnown = (entry: string, request: string): boolean =>
    recorded(doubling([lost(entry)])).mark(doubling([lost(request)])).endings[0]?.knownBecause !== undefined;
  expect(isKnown('EVALSHA jobs #2', 'EVAL jobs (sha1:b2)')).toBe(true);
  expect(isKnown('EXEC(EVALSHA jobs)', 'EXEC(EVAL jobs) (sha1:b2)')).toBe(true);
  expect(isKnown('EVAL jobs (sha1:b2)', 'EVAL jobs (sha1:b2)')).toBe(true);
  expect(isKnown('EVAL jobs (sha1:a1)', 'EVAL jobs (sha1:b2)')).toBe(false);
});

it.each([
  ['load', 'exploration', 'error-after', 'POST /charges', true],
  ['load', 'exploration', 'error-after', 'POST /refunds', false],
  ['load', 'exploration', 'kill-caller', 'POST /charges', false],
  ['load', 'load', 'error-after', 'POST /charges', false],
  ['exploration', 'load', 'lost-requests', 'POST /charges', true],
  ['exploration', 'exploration', 'error-after', 'POST /charges', false],
])('a double charge of a %s is known in a %s at %s %s: %s', (first, then, failure, request, isKnown) => {
  const of = (plan: string, trial: Trial) =>
    plan === 'load' ? doubling([trial], { seen: { judgedBy: 'effects' } }, { isUnderLoad: true }) : doubling([trial]);
  const { mark } = recorded(of(first, lost('POST /charges')));
  const later = of(then, trialOf(failure, request, { endings: ['a'] }));
  expect(mark(later).endings[0]?.knownBecause !== undefined).toBe(isKnown);
});

describe('a known ending', () => {
  it.each<[string, Exploration, string]>([
    ['comes again', doubling([lost('POST /charges #2')]), 'valid'],
    ['comes at another number', doubling([lost('POST /charges #3')]), 'valid'],
    ['comes at an action that has a name now', doubling([lost('POST /charges (pay)')]), 'valid'],
    ['has a new column', doubling([lost('POST /charges')], { with: [`${endingOf(lost('')).with[0]} fee=1`] }), 'valid'],
    ['is now only to review', doubling([lost('POST /charges')], { kind: 'review' }), 'valid'],
    ['comes at a further request too', doubling([lost('POST /charges'), lost('POST /refunds')]), 'invalid'],
    ['moves no money, and comes at another request', doubling([lost('POST /refunds')], { harm: 'record' }), 'invalid'],
    [
      'names no table, and comes at another request',
      doubling([lost('POST /refunds')], { harm: 'record', with: [] }),
      'invalid',
    ],
    ['reaches a further table', doubling([lost('POST /charges')], { with: ['payments', 'invoices'] }), 'invalid'],
    ['becomes another harm', doubling([lost('POST /charges')], { kind: 'lost' }), 'invalid'],
    ['has stopped the run', doubling([lost('POST /charges')], {}, { isCutShort: true }), 'unknown'],
    ['comes beside a new question', doubling([lost('POST /charges', { suspects: ['audit'] })]), 'unknown'],
  ])('that %s leaves the rest %#', async (_, later, rest) => {
    const [whole, gated] = await recorded().verdictsOf(later);
    expect([whole === 'valid', gated]).toEqual([false, rest]);
  });

  it('that was only to review covers no harm', async () => {
    const { verdictsOf } = recorded(doubling([lost('POST /charges')], { kind: 'review' }));
    expect(await verdictsOf(doubling([lost('POST /charges')]))).toEqual(['invalid', 'invalid']);
  });

  const counting = (column: string, trial = lost('UPDATE users'), table = 'users') =>
    doubling([trial], {
      harm: 'record',
      summary: `another value in ${table}.${column}`,
      without: [`${table} balance=1 logins=1`],
      with: [`${table} balance=1 logins=1`.replace(`${column}=1`, `${column}=2`)],
    });
  const killed = trialOf('kill-caller', 'UPDATE users', { endings: ['a'] });

  it.each<[string, Exploration, boolean[]]>([
    ['itself', counting('logins'), [true, true]],
    ['another failure of its request', counting('logins', killed), [true, true]],
    ['another column', counting('balance', lost('UPDATE users #2')), [false, false]],
    ['another request', counting('logins', lost('POST /logins')), [false, true]],
  ])('is held against %s, with and without `columns`', (_, later, areKnown) => {
    const { file, mark } = recorded(counting('logins'));
    const isKnown = () => mark(later).endings[0]?.knownBecause !== undefined;
    const withColumns = isKnown();
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ +columns:\n.*\n/, ''));
    expect([withColumns, isKnown()]).toEqual(areKnown);
  });

  it('at a payment provider covers no other failure', () => {
    const table = 'api.stripe.com/subscriptions';
    const { mark } = recorded(counting('logins', undefined, table));
    expect(mark(counting('logins', killed, table)).endings[0]?.knownBecause).toBeUndefined();
  });

  it('names the trials that are new', () =>
    expect(recorded().mark(doubling([lost('POST /charges'), lost('POST /refunds')])).endings[0]?.newTrials).toEqual([
      'place: lost-response api>payments POST /refunds',
    ]));

  it.each<[string, Partial<Trial>, number]>([
    ['has held', {}, 1],
    ['was left out', { status: 'skipped', leftOutBy: 'flag', isRequired: false }, 0],
  ])('whose trial %s is gone: %j', (_, trial, count) =>
    expect(recorded().mark(explorationOf([lost('POST /charges', { endings: [], ...trial })])).known?.gone).toHaveLength(
      count,
    ),
  );
});

describe('the file', () => {
  it('keeps reasons and comments when more is recorded, and has nothing twice', async () => {
    const { file, mark, verdictsOf } = recorded();
    writeFileSync(
      file,
      `# ours\n${readFileSync(file, 'utf8').replace('because: ""', 'because: https://issues.example/7')}`,
    );
    const later = doubling([lost('POST /charges', { suspects: ['audit'] })]);
    expect([recordKnown(file, later), recordKnown(file, later)]).toEqual([1, 0]);
    expect([readFileSync(file, 'utf8').startsWith('# ours'), mark(later).endings[0]?.knownBecause]).toEqual([
      true,
      'https://issues.example/7',
    ]);
    expect(await verdictsOf(later)).toEqual(['invalid', 'valid']);
  });

  it('is refused with its mistake', () => {
    const { file } = recorded();
    writeFileSync(file, 'endings: [{ kind: lots, trials: [], tables: [] }]');
    expect(() => readKnown(file)).toThrow(/can't be read: endings: 0: kind/);
  });

  it('lies beside the accept file', () =>
    expect(['explore.accepted.yaml', 'ci/shop.yml'].map(knownFileOf)).toEqual([
      'explore.known.yaml',
      'ci/shop.known.yaml',
    ]));
});

it('reads an accept file that overrules an excuse which no longer exists, and says so', () => {
  const { file } = recorded();
  writeFileSync(file, 'overrule: { swapped-rows: our scripts share nothing }');
  expect(readAcceptFile(file, []).unused()).toEqual([`nothing matched overrule: swapped-rows in ${file}`]);
});

it.each([readKnown, (file: string) => readAcceptFile(file, [])])('refuses a huge file of rulings: %#', (read) => {
  const { file } = recorded();
  writeFileSync(file, '#'.repeat(2 ** 19 + 1));
  expect(() => read(file)).toThrow(/has 513 KiB, and the limit is 512 KiB/);
});

it.each([
  [['rooms.last'], 'valid'],
  [[], 'invalid'],
])(
  'with the known questions %j, an ending that now shows an outdated reference leaves the rest %s',
  async (suspects, rest) => {
    const { verdictsOf } = recorded(doubling([lost('POST /charges', { suspects })], { with: ['inbox'], without: [] }));
    const later = doubling([lost('POST /charges')], {
      with: ['inbox', 'rooms last=outdated'],
      without: ['rooms last=*'],
    });
    expect(await verdictsOf(later)).toEqual(['invalid', rest]);
  },
);

it('has one entry for a finding under load, in which no trial is known for the harm of another', () => {
  const [first, second] = [lost('POST /charges'), trialOf('lost-request', 'POST /charges', { endings: ['b'] })];
  const both = ['payments kind=capture', 'shipments state=new'];
  const ofLoad = (ofFirst: string[]): Exploration =>
    explorationOf([first, second], {
      isUnderLoad: true,
      endings: [
        endingOf(first, { isConfirmed: true, harm: 'money', with: ofFirst }),
        endingOf(second, { isConfirmed: true, harm: 'money', with: both }),
      ],
    });
  const { file, mark } = recorded(ofLoad(both.slice(0, 1)));
  const newIn = (later: Exploration) => withoutKnown(mark(later)).endings.map(({ id }) => id);
  expect(readFileSync(file, 'utf8').match(/- what:/g)).toHaveLength(1);
  expect([newIn(ofLoad(both.slice(0, 1))), newIn(ofLoad(both))]).toEqual([[], ['a']]);
});

it.each([
  [{ name: 'orders' }, ['orders']],
  [{ name: 'orders.total', lateIn: 'orders' }, ['orders.total']],
  [{ name: 'orders.total' }, []],
])('after a late change of orders.status, knows of the question %j: %j', (question, known) => {
  const asking = (one: { name: string }) => explorationOf([], { questions: [{ ...one, text: 'why' }] });
  const late = { name: 'orders.status', lateIn: 'orders' };
  expect(recorded(asking(late)).mark(asking(question)).known?.questions).toEqual(known);
});

it.each([
  ['under load', { isUnderLoad: true }, 'POST /charges', ''],
  ['under load, after another first fault', { isUnderLoad: true }, 'POST /refunds', undefined],
  ['in an exploration', {}, 'POST /charges', undefined],
] as const)('knows the harm of one fault with a second fault beside it only %s', (_, rest, request, because) => {
  const { mark } = recorded(doubling([lost('POST /charges')], {}, rest));
  const pair = { ...lost(request), name: `${lost(request).name} + kill-caller api>db SELECT users` };
  expect(mark(doubling([pair], {}, rest)).endings[0]?.knownBecause).toBe(because);
});

describe.each([{}, { isUnderLoad: true } as const])('a known loss of invoices, with %j,', (rest) => {
  const trial = lost('POST /charges');
  const missing = { harm: 'record', summary: 'invoices is missing', with: [], without: ['invoices id=1'] } as const;
  const extra = { harm: 'record', with: ['invoices id=1'], without: [] } as const;
  const changed = { harm: 'record', with: ['users balance=2'], without: ['users balance=1'] } as const;
  const excused = (kind: Ending['kind']) =>
    ({ kind: 'review', excuses: [{ id: 'compensation', kind, because: '' }] }) as const;
  const seen = (ending: object, at = trial) => explorationOf([at], { ...rest, endings: [endingOf(at, ending)] });

  it.each([
    ['itself', { ...missing, kind: 'lost', isConfirmed: true }, ''],
    ['itself with an excuse', { ...missing, ...excused('lost') }, ''],
    ['an excused double', { ...extra, ...excused('doubled') }, undefined],
    ['a double that has not come again', { ...extra, kind: 'doubled', isConfirmed: false }, undefined],
    ['a further row that no rule names', { ...extra, kind: 'review' }, undefined],
  ])('is held against %s, also as version 0.6.0 has written it', (_, later, because) => {
    const { file, mark } = recorded(seen({ ...missing, kind: 'lost', isConfirmed: true }));
    const now = mark(seen(later)).endings[0]?.knownBecause;
    writeFileSync(file, readFileSync(file, 'utf8').replace('invoices.* (missing)', 'invoices.*'));
    expect(readFileSync(file, 'utf8')).toContain('- invoices.*\n');
    expect([now, mark(seen(later)).endings[0]?.knownBecause]).toEqual([because, because]);
  });

  it('keeps the extra row of another table that an older entry was recorded with', () => {
    const withJob = seen({ ...missing, with: ['jobs state=dead'], kind: 'lost', isConfirmed: true });
    const { file, mark } = recorded(withJob);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ \((?:missing|extra)\)/g, ''));
    expect(mark(withJob).endings[0]?.knownBecause).toBe('');
  });

  it.each([{ kind: 'lost', isConfirmed: true }, excused('lost')])('as %j hides no double of a column', (known) => {
    const { mark } = recorded(seen({ ...changed, ...known }));
    const knownAs = (kind: Ending['kind']) => mark(seen({ ...changed, ...excused(kind) })).endings[0]?.knownBecause;
    expect([knownAs('lost'), knownAs('doubled')]).toEqual(['', undefined]);
  });

  it('that version 0.6.0 has recorded with an excuse hides no double', () => {
    const summary = 'the customer saw success, but something is missing in invoices';
    const { file, mark } = recorded(seen({ ...missing, summary, ...excused('lost') }));
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ \(missing\)| +may-be:\n.*\n/g, ''));
    const knownAs = (ending: object) => mark(seen(ending)).endings[0]?.knownBecause;
    expect([knownAs({ ...missing, ...excused('lost') }), knownAs({ ...extra, ...excused('doubled') })]).toEqual([
      '',
      undefined,
    ]);
  });

  it('of version 0.6.0 still matches if a failed check names the table of an extra row', () => {
    const own = seen({
      ...missing,
      summary: 'jobs has no invoice',
      with: ['jobs state=dead'],
      kind: 'lost',
      isConfirmed: true,
    });
    const { file, mark } = recorded(own);
    writeFileSync(file, readFileSync(file, 'utf8').replace(/ \((?:missing|extra)\)/g, ''));
    expect(mark(own).endings[0]?.knownBecause).toBe('');
  });

  it.each([
    [{ kind: 'review' }, excused('doubled')],
    [{ kind: 'lost', isConfirmed: true }, { kind: 'review' }],
  ])('of a column, as %j, does not hide %j', (known, later) => {
    const { mark } = recorded(seen({ ...changed, ...known }));
    const knownAs = (ending: object) => mark(seen({ ...changed, ...ending })).endings[0]?.knownBecause;
    expect([knownAs(known), knownAs(later)]).toEqual(['', undefined]);
  });

  it('hides no excused loss at another request', () => {
    const { mark } = recorded(seen({ ...missing, kind: 'lost', isConfirmed: true }));
    const later = seen({ ...missing, ...excused('lost') }, lost('POST /refunds'));
    expect(mark(later).endings[0]?.knownBecause).toBeUndefined();
  });
});

it('knows the harm of a pause also with the stale write first, but not the other way round', () => {
  const paused = (suffix: string) => doubling([trialOf('pause-leader', `UPDATE jobs${suffix}`, { endings: ['a'] })]);
  expect(recorded(paused('')).mark(paused(staleFirstSuffix)).endings[0]?.knownBecause).toBe('');
  expect(recorded(paused(staleFirstSuffix)).mark(paused('')).endings[0]?.knownBecause).toBeUndefined();
});

it.each([
  ['a loss in a storm', 'lost', ['a'], ''],
  ['a loss that a trial causes alone', 'lost', [], undefined],
  ['a double in a storm', 'doubled', ['a'], undefined],
] as const)('holds an excused loss against %s', (_, kind, byChance, because) => {
  const underLoad = { isUnderLoad: true } as const;
  const excuses = [{ id: 'pending-retry', kind: 'lost', because: '' }] as const;
  const { mark } = recorded(doubling([lost('POST /charges')], { kind: 'review', excuses }, underLoad));
  expect(mark(doubling([lost('POST /charges', { byChance })], { kind }, underLoad)).endings[0]?.knownBecause).toBe(
    because,
  );
});

it('knows no double in a storm from a try that was abandoned', () => {
  const underLoad = { isUnderLoad: true } as const;
  const excuses = [{ id: 'abandoned-try', kind: 'doubled', because: '' }] as const;
  const { mark } = recorded(doubling([lost('POST /charges')], { kind: 'unfinished', excuses }, underLoad));
  const later = doubling([lost('POST /refunds', { byChance: ['a'] })], { kind: 'doubled' }, underLoad);
  expect(mark(later).endings[0]?.knownBecause).toBeUndefined();
});

it.each([
  ['work that is retried in vain', { busy: { kind: 'work' } }, { isUnderLoad: true }, ''],
  ['an outage', { laterCustomers: 'no answer' }, { isUnderLoad: true }, undefined],
  ['work that an exploration saw retried in vain', { busy: { kind: 'work' } }, {}, undefined],
] as const)('holds a loss against %s, both ways', (_, seen, rest, because) => {
  const [loss, stuck] = (['lost', 'stuck'] as const).map((kind) =>
    doubling([lost('POST /charges')], { kind, seen, with: [], without: ['shipments'] }, rest),
  );
  expect(recorded(loss).mark(stuck as Exploration).endings[0]?.knownBecause).toBe(because);
  expect(recorded(stuck).mark(loss as Exploration).endings[0]?.knownBecause).toBe(because);
});

it.each([
  ['a storm', { customers: 3 }, true],
  ['a trial whose ending has not come again', { isConfirmed: false }, true],
  ['a trial that causes it alone', {}, false],
])('knows during a run, as it does in the end, a harm in %s at a further place', (_, seen, isKnown) => {
  const underLoad = { isUnderLoad: true } as const;
  const { file, mark } = recorded(doubling([lost('POST /charges')], {}, underLoad));
  const later = doubling(
    [lost('POST /refunds', 'customers' in seen ? { byChance: ['a'] } : {})],
    seen as never,
    underLoad,
  );
  const ending = later.endings[0] as Ending;
  expect(readKnown(file).hasUnderLoad(ending, ending.trial)).toBe(isKnown);
  expect(mark(later).endings[0]?.knownBecause !== undefined).toBe(isKnown);
});

it.each([
  ['lost-requests worker>api POST /status', 'kill-callee worker>api POST /status', ''],
  ['lost-requests worker>api POST /status', 'kill-caller api>db UPDATE orders', undefined],
  ['retry-storm fail api', 'kill-callee worker>api POST /status', undefined],
  ['retry-storm fail api', 'kill-caller api>db UPDATE orders', undefined],
] as const)('holds a loss under %s against one under %s', (known, later, because) => {
  const loss = (name: string) => {
    const trial = lost('', { name: `order: ${name}` });
    const ending = { kind: 'lost', harm: 'record', with: [], without: ['shipments'] } as never;
    return doubling([trial], ending, { isUnderLoad: true });
  };
  expect(recorded(loss(known)).mark(loss(later)).endings[0]?.knownBecause).toBe(because);
});
