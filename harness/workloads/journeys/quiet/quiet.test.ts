import { describe, expect, it } from 'vitest';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { Background } from './background.ts';
import { Activity, type Waiting } from './index.ts';

type Sent = Partial<TrafficRecord> & { name: string };

/** On virtual time. `idle` is sent every so many milliseconds; `script` counts from 10 s, when the wait begins. */
async function quietAfter(script: Record<number, Sent>, idle: Record<number, Sent> = {}, declared: string[] = []) {
  return (await watching(script, idle, declared))();
}

/** Resolves with the function that waits. */
async function watching(script: Record<number, Sent>, idle: Record<number, Sent>, declared: string[] = []) {
  let ms = 0;
  let listener = (_record: TrafficRecord): void => undefined;
  const send = (sent: Sent) => {
    const times = { receivedAt: ms * 1e6, forwardedAt: ms * 1e6, endedAt: ms * 1e6 };
    const usual = {
      from: 'api',
      to: 'db',
      edge: 'api->db',
      protocol: 'postgres',
      outcome: 'completed',
      purpose: 'work',
      effect: 'none',
    };
    listener({ ...usual, ...times, method: sent.name.split(' ')[0], connection: 1, ...sent } as TrafficRecord);
  };
  const sleep = async (forMs: number) => {
    for (const until = ms + forMs; ms < until;) {
      ms += 1;
      for (const [everyMs, sent] of Object.entries(idle)) if (ms % Number(everyMs) === 0) send(sent);
      const sent = script[ms - 10_000];
      if (sent !== undefined) send(sent);
    }
  };
  const onTraffic = (given: typeof listener) => {
    listener = given;
    return () => undefined;
  };
  const plane = { onTraffic, inFlight: () => [], isConnected: () => true };
  const activity = new Activity({
    plane,
    now: () => ms * 1e6,
    sleep,
    roleOf: String,
    declared,
    horizonMs: 5000,
    pendingWork: async () => undefined,
  });
  await activity.watchIdle();
  await sleep(10_010 - ms);
  const wait = async (waiting: Waiting = {}, fromMs = 0) => {
    await sleep(10_000 + fromMs - ms);
    return (await activity.untilQuiet(8000, new AbortController().signal, waiting))?.text ?? ms - 10_000;
  };
  return Object.assign(wait, { activity });
}

const write: Sent = { name: 'INSERT orders', effect: 'applied' };
const poll: Sent = { name: 'DELETE outbox' };
const lease: Sent = { name: 'UPDATE leases', effect: 'applied' };
const delivery: Sent = { name: 'deliver paid', purpose: 'delivery', messages: ['m1'] };
const ack: Sent = { name: 'ack paid', purpose: 'ack', messages: ['m1'], effect: 'unknown' };
const endless = (sent: Sent) => Object.fromEntries(Array.from({ length: 100 }, (_, at) => [100 * (at + 1), sent]));

it('takes over the background of another start in place of its own, until that is undone', () => {
  const record = { ...poll, from: 'api', to: 'db', outcome: 'completed', purpose: 'work' } as TrafficRecord;
  const [first, second] = [new Background(String, []), new Background(String, [])];
  second.addRare([record]);
  const undo = second.adopt(first.lessons);
  expect(second.mayInclude(record)).toBe(false);
  undo();
  first.adopt(second.lessons);
  expect([first.mayInclude(record), second.mayInclude(record)]).toEqual([true, true]);
});

it.each<[string, Partial<TrafficRecord>, boolean]>([
  ['has waited in vain', {}, true],
  ['has got a message', { purpose: 'delivery' }, false],
  ['was answered at once', { endedAt: 5e6 }, false],
])('a long poll that begins late, as in a Kafka group, is background if it %s: %s', (_, facts, expected) => {
  const request = { name: 'Fetch orders', from: 'worker', to: 'broker', purpose: 'work' } as TrafficRecord;
  const background = new Background(String, []);
  background.stopLearning([]);
  background.add({ ...request, outcome: 'completed', purpose: 'idle', receivedAt: 0, endedAt: 500e6, ...facts });
  expect(background.mayInclude(request)).toBe(expected);
  expect(background.includes({ ...request, purpose: 'delivery' })).toBe(false);
});

describe('a system is quiet', () => {
  it('150 ms after its last work', async () => expect(await quietAfter({ 10: write, 100: write })).toBe(250));

  it('only after a Kafka group has first formed', async () => {
    const [join, sync] = ['JoinGroup', 'SyncGroup'].map(
      (name): Sent => ({ name, protocol: 'kafka', purpose: 'setup' }),
    );
    const wait = await watching(
      { 5: join, 10: write, 3000: sync, 4000: join, 4001: write } as Record<number, Sent>,
      {},
    );
    expect([await wait(), await wait({}, 4010)]).toEqual([3150, 4160]);
  });

  it('although it renews a lease all the time', async () =>
    expect(await quietAfter({ 10: write }, { 50: lease })).toBe(160));

  it('only after each poller has come round empty', async () => {
    expect(await quietAfter({ 10: write }, { 1000: poll })).toBe(1150);
    expect(await quietAfter({ 10: write, 1010: { ...poll, effect: 'applied' } }, { 1000: poll })).toBe(2150);
  });

  it.each<[string, Sent, Sent, number]>([
    ['has written to another table', write, poll, 160],
    ['has written to its table', { ...write, name: 'COMMIT(INSERT orders, INSERT outbox)' }, poll, 1150],
    ['may have written anything', { name: 'SELECT enqueue', effect: 'unknown' }, poll, 1150],
    ['has met a script as the poll', write, { name: 'EVALSHA jobs', protocol: 'redis' }, 1150],
    ['has met a poll of a service', write, { name: 'GET /jobs', protocol: 'http1' }, 1150],
  ])('at a glance, if the work %s', async (_, sent, idle, ms) =>
    expect(await (await watching({ 10: sent }, { 1000: idle }))({ pollers: 'fed' })).toBe(ms),
  );

  it.each<[string, Sent, Sent, number]>([
    ['has only read', { name: 'SELECT outbox' }, poll, 1450],
    ['has written after all', write, poll, 2150],
    ['has read, beside a poll of a service', { name: 'SELECT outbox' }, { name: 'GET /jobs', protocol: 'http1' }, 2150],
  ])('again, if a step that may be read-only %s', async (_, sent, idle, ms) => {
    const wait = await watching({ 10: write, 1300: sent }, { 1000: idle });
    expect([await wait({ mayBeReadOnly: true }), await wait({ mayBeReadOnly: true }, 1300)]).toEqual([1150, ms]);
  });

  it('without a poller that has stopped, until that comes again', async () => {
    const idle: Record<number, Sent> = { 1000: poll };
    const wait = await watching({ 10: write, 6000: write, 7000: poll, 8000: write }, idle);
    delete idle[1000];
    expect([await wait(), await wait({}, 6000), await wait({}, 8000)]).toEqual([4160, 6150, 12_150]);
  });

  it('not in the middle of a round of polls', async () =>
    expect(await quietAfter({ 10: write, 1020: poll, 1030: write }, { 1000: poll })).toBe(2150));

  it('only after a transaction has ended', async () => {
    const script = {
      10: { ...write, effect: 'pending', transaction: 't' },
      900: { name: 'ROLLBACK', transaction: 't' },
    } as const;
    expect(await quietAfter(script)).toBe(1050);
  });

  it('only after a delivery was acknowledged, unless its consumer never does that', async () => {
    expect(await quietAfter({ 5: ack, 10: delivery, 3000: ack })).toBe(3150);
    expect(await quietAfter({ 10: delivery })).toBe(2020);
  });

  it('never while it writes, unless the target calls that background', async () => {
    expect(await quietAfter(endless(lease))).toContain("add background: ['UPDATE leases']");
    expect(await quietAfter(endless(lease), {}, ['UPDATE lease'])).toBe(160);
  });

  it('although it has begun to poll', async () => expect(await quietAfter({ 10: write, ...endless(poll) })).toBe(2150));
});

it.each([
  [{}, 'maybe-background'],
  [{ messages: ['m1'] }, 'work'],
])('takes endless requests that name no customer, with %j, for %s', async (more, kind) => {
  const wait = await watching(endless({ name: 'nak paid', effect: 'unknown', ...more }), {});
  await wait();
  expect(wait.activity.ongoing.kind).toBe(kind);
});

it.each([
  ['has run out after more than a horizon', {}, false],
  ['has ended sooner', { receivedAt: 6e9 }, true],
  ["has brought a customer's job", { returned: ['c1'] }, true],
  ['has written something', { effect: 'applied' }, true],
  ['the idle system never sends', { name: 'Export' }, true],
])('takes a blocking request that %s for a change or not', async (_, more, isChange) => {
  const poll = { name: 'PollTasks', effect: 'unknown' } as const;
  const wait = await watching({ 50: { ...poll, receivedAt: 0, ...more } as Sent }, {});
  wait.activity.background.addRare([{ ...poll, edge: { from: 'api', to: 'db' }, protocol: 'postgres' } as never]);
  await wait({}, 100);
  expect(wait.activity.changedAt > 0).toBe(isChange);
});
