/** Faults at one request, on protocols that tell what a request is and whether it took effect. */
import { describe, expect, it } from 'vitest';
import type { FaultAction, Loss } from '../../core/contracts/links.ts';
import { crashPoint } from '../faults/crash-point.ts';
import { errorBurst } from '../faults/error-burst.ts';
import { lostRequest } from '../faults/lost-request.ts';
import { lostResponse } from '../faults/lost-response.ts';
import { redelivery } from '../faults/redelivery.ts';
import { allHold, createWorld, type World } from '../test-support/index.ts';
import type { FakeCall } from '../test-support/simulated-links.ts';

const link = { from: 'order-1', to: 'replica-1' };
const sql = (command: string, more: Partial<FakeCall> = {}): FakeCall => ({
  ...link,
  command,
  kind: command,
  method: command,
  path: command,
  name: `${command} orders`,
  mayWrite: command !== 'SELECT',
  effect: command === 'SELECT' ? 'none' : 'applied',
  ...more,
});
const unclassified = (): World => createWorld({ target: { unclassified: true } });
const dropped = (world: World) => world.records.filter(({ outcome }) => outcome === 'dropped').map(({ kind }) => kind);
function sending(world: World, ...calls: readonly FakeCall[]): World {
  world.every(100, () => {
    for (const call of calls) void world.call(call);
  });
  return world;
}

describe('lost-response', () => {
  it('is not proven by a COMMIT of nothing, says so, and lets most of them pass', async () => {
    const world = sending(createWorld(), sql('COMMIT', { effect: 'none' }));
    const { proofs } = await world.inject(lostResponse, { kind: 'COMMIT', count: 2 });
    expect(proofs).toMatchObject([{ holds: false, detail: expect.stringContaining('changed nothing') }]);
    expect(dropped(world)).toHaveLength(2);
  });

  it('waits longer for a caller that it has held up with losses that prove nothing', async () => {
    const world = createWorld();
    world.at(7000, () => void world.call(sql('COMMIT', { effect: 'none' })));
    world.at(9000, () => void world.call(sql('COMMIT')));
    expect(allHold(await world.inject(lostResponse, { kind: 'COMMIT', count: 1, windowMs: 8000 }))).toBe(true);
  });

  it('follows a statement in a transaction to its COMMIT', async () => {
    const world = createWorld();
    world.every(100, async () => {
      const transaction = String(world.nowMs());
      const { outcome } = await world.call(sql('INSERT', { effect: 'pending', transaction }));
      await world.call(sql('COMMIT', { transaction: `other-${transaction}` }));
      if (outcome === 'completed') await world.call(sql('COMMIT', { transaction }));
    });
    expect(allHold(await world.inject(lostResponse, { kind: 'INSERT', count: 1 }))).toBe(true);
    expect(world.records.filter(({ outcome }) => outcome === 'dropped')).toMatchObject([
      { kind: 'INSERT', transaction: '100' },
      { kind: 'COMMIT', transaction: '200' },
    ]);
  });

  it.each<[string, Record<string, string>, FakeCall, boolean]>([
    ['a read that it names', { kind: 'SELECT' }, sql('SELECT'), true],
    ['a read that it does not name', {}, sql('SELECT'), false],
    ['a write that it does not name', {}, sql('INSERT'), true],
    ['a named write whose effect is not told', { kind: 'CALL' }, sql('CALL', { effect: 'unknown' }), true],
    ['an unnamed write whose effect is not told', {}, sql('CALL', { effect: 'unknown' }), false],
    ['a statement of another kind as well', { kind: 'INSERT' }, sql('WITH', { otherKinds: ['INSERT'] }), true],
    ['a name that fits', { name: 'INS* ord' }, sql('INSERT'), true],
    ['a name that does not fit', { name: 'INSERT*outbox' }, sql('INSERT'), false],
    ['a message without a response', {}, sql('publish', { isOneWay: true }), false],
    ['idle chatter, if the kind is empty', { kind: '' }, sql('PING', { mayWrite: false, purpose: 'idle' }), false],
  ])('is judged rightly at %s', async (_, options, call, isProven) => {
    expect(allHold(await sending(unclassified(), call).inject(lostResponse, options))).toBe(isProven);
  });

  it('with `classify`, hits writes of other protocols only on the way to a node that it names', async () => {
    expect(allHold(await sending(createWorld(), sql('INSERT')).inject(lostResponse))).toBe(false);
    const record = await sending(createWorld(), sql('INSERT')).inject(lostResponse, { to: 'replica' });
    expect([allHold(record), record.facts['otherKind']]).toEqual([true, 'INSERT orders']);
  });

  it('counts effects that it finds by their name as effects', async () => {
    const charge = { from: 'order-1', to: 'payment-1', kind: 'effect', name: 'POST /charges' };
    const record = await sending(createWorld(), charge).inject(lostResponse, { name: charge.name });
    expect([allHold(record), record.facts['otherKind']]).toEqual([true, undefined]);
  });

  async function lostTurns(options: Record<string, string | number>) {
    const world = unclassified();
    const losses: Loss['how'][] = [];
    world.every(100, () => {
      for (const rule of world.rules) losses.push(...[rule.decideTurn?.(link)?.how ?? []].flat());
    });
    return { record: await world.inject(lostResponse, options), losses, tookMs: world.nowMs() };
  }

  it('loses turns where there are no requests, and claims no effect', async () => {
    const { record, losses } = await lostTurns({ how: 'in-turn' });
    expect(losses).toEqual(['reset', 'close', 'reset']);
    expect(record.proofs).toMatchObject([{ holds: true, claim: expect.stringContaining('unknown') }]);
  });

  it('only resets if its schedule is from before `how`', async () => {
    expect((await lostTurns({})).losses).toEqual(['reset', 'reset', 'reset']);
  });

  it('lasts until its silences have ended', async () => {
    expect((await lostTurns({ how: 'silence', silenceMs: 20_000 })).tookMs).toBeGreaterThan(20_000);
  });

  it('loses no turn if it names a kind', async () => {
    const { record, losses } = await lostTurns({ kind: 'INSERT' });
    expect([allHold(record), losses]).toEqual([false, []]);
  });

  it('says what `how` can be', async () => {
    await expect(lostTurns({ how: 'toString' })).rejects.toThrow('expected one of reset, close, silence, in-turn, 502');
  });
});

it('lost-response follows a write to a commit that is sent with it', async () => {
  const world = createWorld();
  world.every(100, () => {
    const transaction = String(world.nowMs());
    void world.call(sql('INCR', { effect: 'pending', transaction }));
    void world.call(sql('EXEC', { transaction }));
  });
  expect(allHold(await world.inject(lostResponse, { kind: 'INCR' }))).toBe(true);
});

describe.each([
  { nemesis: lostRequest, options: {} },
  { nemesis: crashPoint, options: { when: 'before' } },
  { nemesis: errorBurst, options: { status: 'reset' } },
  { nemesis: errorBurst, options: { status: 'reset', count: 1 } },
])('$nemesis.name with $options', ({ nemesis, options }) => {
  it.each<[string, Record<string, string>, FakeCall, boolean]>([
    ['a COMMIT of nothing', { kind: 'COMMIT' }, sql('COMMIT', { purpose: 'idle' }), false],
    ['a COMMIT of something', { kind: 'COMMIT' }, sql('COMMIT'), true],
    ['a poll that it does not name', {}, sql('BRPOP', { isPoll: true }), false],
    ['a poll that it names', { kind: 'BRPOP' }, sql('BRPOP', { isPoll: true }), true],
    ['a heartbeat that it does not name', { kind: '' }, sql('PING', { mayWrite: false, purpose: 'idle' }), false],
  ])('is judged rightly at %s', async (_, aim, call, isProven) => {
    expect(allHold(await sending(unclassified(), call).inject(nemesis, { ...options, ...aim }))).toBe(isProven);
  });
});

describe('lost-request', () => {
  it.each(['reset', 'close', 'silence'])('keeps `count` requests from the callee, by %s', async (how) => {
    const world = sending(unclassified(), sql('SELECT'), sql('INSERT'));
    expect(allHold(await world.inject(lostRequest, { how, count: 2 }))).toBe(true);
    expect(world.records.filter(({ forwardedAt }) => forwardedAt === undefined).map(({ kind }) => kind)).toEqual([
      'INSERT',
      'INSERT',
    ]);
  });

  it('says what it saw instead', async () => {
    const { proofs } = await sending(createWorld(), sql('SELECT')).inject(lostRequest, { name: 'INSERT' });
    expect(proofs).toMatchObject([{ holds: false, detail: expect.stringContaining('saw only SELECT orders') }]);
  });
});

describe('redelivery', () => {
  it.each([
    ['the same message', 'a', true],
    ['only other messages', 'b', false],
  ])('with a delivery of %s afterwards is judged by that', async (_, message, isProven) => {
    const world = createWorld();
    const delivery = (text: string) => sql('deliver', { purpose: 'delivery', messages: [text] });
    world.at(100, () => void world.call(delivery('a')));
    world.at(200, () => void world.call(sql('ack', { purpose: 'ack', messages: ['a'] })));
    world.at(300, () => void world.call(delivery(message)));
    expect(allHold(await world.inject(redelivery))).toBe(isProven);
    expect(dropped(world)).toEqual(['ack']);
  });
});

describe('error-burst:status=transient', () => {
  it('asks only requests to fail whose protocol can', async () => {
    const world = unclassified();
    const actions: (FaultAction['does'] | undefined)[] = [];
    world.at(100, () => {
      for (const rule of world.rules)
        for (const offers of [['fail'], []] as const)
          actions.push(
            rule.decide({ ...sql('INSERT'), edge: link, method: '', path: '', headers: {}, receivedAt: 0, offers })
              ?.does,
          );
    });
    expect(allHold(await world.inject(errorBurst, { status: 'transient' }))).toBe(false);
    expect(actions).toEqual(['fail', undefined]);
  });
});

describe('crash-point', () => {
  it.each([
    ['kill', 'caller', 'before', 'kill order-1', { arrives: false, outcome: 'dropped', waits: false }],
    ['kill', 'caller', 'after', 'kill order-1', { arrives: true, outcome: 'dropped', waits: false }],
    ['kill', 'callee', 'before', 'kill replica-1', { arrives: true, outcome: 'completed', waits: false }],
    ['kill', 'callee', 'after', 'kill replica-1', { arrives: true, outcome: 'dropped', waits: false }],
    ['pause', 'caller', 'before', 'pause order-1', { arrives: true, outcome: 'completed', waits: true }],
    ['pause', 'caller', 'after', 'pause order-1', { arrives: true, outcome: 'completed', waits: false }],
    ['pause', 'callee', 'before', 'pause replica-1', { arrives: true, outcome: 'completed', waits: false }],
    ['pause', 'callee', 'after', 'pause replica-1', { arrives: true, outcome: 'completed', waits: true }],
  ])('can %s the %s %s the second INSERT', async (does, node, when, verb, expected) => {
    const world = sending(createWorld(), sql('SELECT'), sql('INSERT'));
    const record = await world.inject(crashPoint, { does, node, when, kind: 'INSERT', nth: 2 });
    await world.run(world.context.sleep(50));
    expect([allHold(record), world.verbs[0], world.verbs.length, world.rules.size]).toEqual([true, verb, 2, 0]);
    const hit = world.records.filter(({ faults }) => faults.length > 0);
    expect(hit).toMatchObject([{ kind: 'INSERT', receivedAt: 200e6 }]);
    const [{ forwardedAt, outcome, endedAt } = { endedAt: 0 }] = hit as Partial<(typeof hit)[number]>[];
    expect({ arrives: forwardedAt !== undefined, outcome, waits: (endedAt ?? 0) > 2000e6 }).toEqual(expected);
  });

  it('touches no node if no request took effect, or if the caller is a client', async () => {
    const world = sending(createWorld(), sql('INSERT', { effect: 'none' }), sql('INSERT', { from: 'client' }));
    expect([allHold(await world.inject(crashPoint, { kind: 'INSERT' })), world.verbs]).toEqual([false, []]);
  });

  it('resumes the node at once when the run is stopped', async () => {
    const world = sending(createWorld(), sql('INSERT'));
    world.at(300, () => world.abort());
    await world.inject(crashPoint, { kind: 'INSERT', does: 'pause', durationMs: 60_000 });
    expect([world.verbs, world.nowMs()]).toEqual([['pause order-1', 'resume order-1'], 300]);
  });
});
