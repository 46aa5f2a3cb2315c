import { describe, expect, it } from 'vitest';
import type { Change } from '../../../checkers/effects/model/change.ts';
import { lineOf } from '../../../checkers/effects/model/lines.ts';
import { Masks } from './masks.ts';

const added = (table: string, cells: Record<string, string> = {}, key = table): Change => ({
  table,
  key,
  kind: 'rows',
  is: 'added',
  cells: new Map(Object.entries(cells)),
});
const effectsOf = (changes: Change[], comparesLibraries = false) =>
  new Masks(() => false, comparesLibraries).effectsOf(changes).map((effect) => `${effect.kind}: ${lineOf(effect)}`);

describe('of a well-known job queue', () => {
  const done = added('pgboss.job', { name: 'mail', state: 'completed', retry_count: '1' });

  it('only the state of each job is compared, and jobs that are done count once', () => {
    const waiting = added('db/procrastinate_jobs', { status: 'doing', attempts: '2' });
    expect(effectsOf([done, done, waiting, added('procrastinate_events'), added('redis/bull:mail:id')])).toEqual([
      'topic: pgboss.job name=mail state=completed',
      'queue: db/procrastinate_jobs status=doing',
    ]);
  });

  const inRedis = (table: string, key: string, cells: Record<string, string> = {}): Change =>
    added(`redis/${table}`, cells, `0 ${key}`);

  it("Celery's results and bindings are left out", () => {
    const result = inRedis('*', 'celery-task-meta-d51bd7b7-9ef5-471b-ab35-951677ce8abd', { 'value.status': 'SUCCESS' });
    const tables = ['_kombu.binding_deadlines', 'unacked_index', 'unacked'].map((table) => inRedis(table, table));
    expect(effectsOf([result, ...tables])).toEqual(['queue: redis/unacked']);
  });

  it("Dramatiq's messages wait until they are acknowledged", () => {
    const tables = ['__heartbeats__', 'default', 'default.msgs', 'default.XQ', 'default.XQ.msgs'];
    expect(effectsOf(tables.map((table) => added(`redis/dramatiq:${table}`)))).toEqual([
      'queue: redis/dramatiq:default.msgs',
      'queue: redis/dramatiq:default.XQ.msgs',
    ]);
  });

  it("Sidekiq's keys are known by their content, since an application may choose the same names", () => {
    const job = inRedis('retry', 'retry {"class":"Mail","jid":"b4a577edbccf1d805744efa9"} 1', {
      'value.class': 'Mail',
      'value.retry_count': '0',
    });
    const others = [
      inRedis('processes', 'processes web:4711:0a1b2c3d4e5f 1'),
      inRedis('web:*:*', 'web:4711:0a1b2c3d4e5f', { 'info.pid': '4711', rss: '5120' }),
      inRedis('queues', 'queues default 1'),
      inRedis('stat:processed:*', 'stat:processed:2031-05-01'),
      inRedis('*:*', 'j|20310501|13:5'),
    ];
    const own = [
      inRedis('schedule', 'schedule {"talk":7} 1'),
      inRedis('processes', 'processes billing 1'),
      inRedis('cart:*:*', 'cart:7:0a1b2c3d4e5f', { cents: '5' }),
    ];
    expect(effectsOf([job, ...others, ...own])).toEqual([
      'queue: redis/retry value.class=Mail',
      'rows: redis/schedule',
      'rows: redis/processes',
      'rows: redis/cart:*:* cents=5',
    ]);
  });

  it('all is compared if the user asks for that', () =>
    expect(effectsOf([done], true)).toEqual(['rows: pgboss.job name=mail retry_count=1 state=completed']));

  it.each(['jobs', 'redis/pitbull:sales', 'river_levels', 'my_pgboss.job'])('%s is no table', (table) =>
    expect(effectsOf([added(table)])).toEqual([`rows: ${table}`]),
  );
});

describe('of a web framework', () => {
  const user = added('db/auth_user', { last_login: '*', name: 'ann' });

  it('the bookkeeping is left out and listed, also by the masks of a race', () => {
    const masks = new Masks(() => false);
    const effects = masks.fork(true).effectsOf([user, added('thumbnail_kvstore'), added('django_session')]);
    expect(effects.map(lineOf)).toEqual(['db/auth_user name=ann', 'django_session']);
    expect([...masks.reasons.keys()]).toEqual(['db/auth_user.last_login', 'thumbnail_kvstore']);
  });

  it('a table of another name is known only by its columns', () => {
    const masks = new Masks(() => false);
    masks.learn([
      [added('members', { password: '*', is_superuser: 'false', is_staff: 'false' }), added('my_auth_user')],
    ]);
    expect(['members.last_login', 'my_auth_user.last_login'].filter(masks.isIgnored)).toEqual(['members.last_login']);
  });

  it('all is compared that the user asks for, or that the accept file names', () => {
    expect(effectsOf([user], true)).toEqual(['rows: db/auth_user last_login=* name=ann']);
    expect(
      new Masks(
        () => false,
        false,
        () => true,
      ).isIgnored('auth_user.last_login'),
    ).toBe(false);
  });
});

it.each([
  [['md5$k3Jd81hQ$*', 'md5$Zp04nWq7$*'], 'md5$u7Tb2xLm$*', true],
  [['md5$k3Jd81hQ$*', 'md5$Zp04nWq7$*'], '', false],
  [['md5$k3Jd81hQ$*', 'md5$k3Jd81hQ$*'], 'md5$u7Tb2xLm$*', false],
  [['waiting_for_mail', 'waiting_for_click'], 'waiting_for_ever', false],
])('after %j between two steps, is %j masked? %s', (passing, value, isMasked) => {
  const masks = new Masks(() => false);
  const profile = (token: string): Change => added('profiles', { token });
  const ends = [1, 2, 3].map(() => [profile('')]);
  masks.learn(ends);
  masks.learnValues(
    ends,
    passing.map((token) => [profile(token), profile('')]),
    [],
  );
  expect(masks.effectsOf([profile(value)])[0]?.cells.get('token') === '*').toBe(isMasked);
});

it('the seconds of an interval count unless its milliseconds differ in every run', () => {
  const masks = new Masks(() => false);
  masks.learn(['7', '81', '30'].map((ms) => [added('calls', { 'took.milliseconds': ms, 'limit.milliseconds': '5' })]));
  const slow = added('calls', { 'took.seconds': '1', 'limit.seconds': '2' });
  expect(masks.effectsOf([slow]).map(lineOf)).toEqual(['calls limit.seconds=2']);
});

it('a value that only a failure writes is an id if it equals the key of a new row', () => {
  const parked = added('parked', { invite: '7', tries: '3' });
  expect(effectsOf([added('invites', {}, '["7"]'), parked]).at(-1)).toBe('rows: parked invite=* tries=3');
});

describe('among fault-free runs', () => {
  const jobs = (...workers: string[]): Change[] =>
    workers.map((worker, at) =>
      added('jobs', { kind: ['mail', 'points'][at] ?? '', queue: `q${at}`, worker }, `${at}`),
    );

  it('a column whose values only change places is left out, and not its table', () =>
    expect(new Masks(() => false).suspect([jobs('a', 'b'), jobs('b', 'a'), jobs('a', 'b')])).toEqual(['jobs.worker']));

  it('a table with more rows in one is left out', () =>
    expect(new Masks(() => false).suspect([jobs('a', 'b'), jobs('a'), jobs('a', 'b')])).toEqual(['jobs']));
});
