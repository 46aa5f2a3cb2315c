import { describe, expect, it } from 'vitest';
import { factsOf } from '../../core/evidence/index.ts';
import { idLengths } from '../../core/evidence/journeys.ts';
import { type TakeoverFacts, takeover } from '../../core/evidence/takeover.ts';
import { allHold, createWorld } from '../test-support/index.ts';
import type { FakeCall } from '../test-support/simulated-links.ts';
import { type EndedLease, type JobRequest, type PausePoint, pauseAtWork } from './index.ts';

const horizonMs = 5000;
const giveUpMs = 15_000;
const reaperMs = 200_000;
const keyOf = (customer: number): string => `q${String(customer).padStart(idLengths.key - 1, '0')}`;

type Step = readonly [atMs: number, node: 1 | 2, call: Partial<FakeCall>];

const claim = (customer: number): Partial<FakeCall> => ({ name: 'UPDATE jobs', path: keyOf(customer) });
const pay = (customer: number): Partial<FakeCall> => ({ name: 'INSERT payouts', path: keyOf(customer) });
const caught: readonly Step[] = [
  [10, 1, claim(1)],
  [20, 1, pay(1)],
];

/** Plays the steps while `order-1` is to be paused before its INSERT, or before the BEGIN of that. */
async function play(
  steps: readonly Step[],
  {
    kind = 'write' as PausePoint['kind'],
    namesCustomer = true,
    abortMs = 1e6,
    ended = undefined as EndedLease | undefined,
    hasChanged = undefined as boolean | undefined,
    isClaim = true,
    isStaleFirst = false,
    isLocking = false,
    durationMs = 10,
    more = {} as { unseenLeaseMs?: number; hasAddedNode?: boolean },
  } = {},
) {
  const world = createWorld();
  const request: JobRequest = { to: 'replica', name: 'INSERT payouts', does: 'write', namesCustomer, isShared: false };
  const start: JobRequest = { ...request, name: 'UPDATE jobs', does: 'start', ...(isClaim && { isClaim }) };
  const check: JobRequest = { ...request, name: 'SELECT payouts', does: 'read' };
  const inOne: readonly JobRequest[] = [
    { ...start, isLocking: true },
    request,
    { ...start, name: 'COMMIT', does: 'commit' },
  ];
  const job = { role: 'order', requests: isLocking ? inOne : [start, check, request], durationMs };
  const point = { job, request: kind === 'begin' ? check : request, kind, place: 'here' };
  const nodes = world.context.target.nodes.map((name) => ({ name, role: name.slice(0, -2) }));
  for (const [atMs, node, call] of steps)
    world.at(atMs, () => void world.call({ from: `order-${node}`, to: 'replica-1', ...call }));
  world.at(abortMs, world.abort);
  const options = {
    work: { points: [point], nodes, idPrefix: 'q' },
    point,
    catchMs: 1000,
    horizonMs,
    giveUpMs,
    holdMs: 0,
    isStaleFirst,
    reaperMs,
    ...more,
    lease: ended && {
      paused: async () => undefined,
      end: async () => ended,
      beforeResume: async () => undefined,
      aftermath: async () => ({
        hasChanged,
        overwritten: world.records.some(({ name }) => name === 'UPDATE reports') ? ['reports.text'] : [],
      }),
      restore: async () => undefined,
    },
  };
  const fault = { id: 'pause-leader-1', nemesis: 'pause-leader', atMs: 0, options: {} };
  const record = await world.run(pauseAtWork(fault, options, world.context, world.signal));
  expect(world.states.get('order-1')).toBe('running');
  expect(world.rules.size).toBe(0);
  const facts = factsOf(record, takeover);
  // A request that was held until now needs a moment.
  if (isStaleFirst) await world.run(world.context.sleep(100, world.signal));
  const writers = world.records.filter(({ name }) => name === request.name).map(({ from }) => from);
  return { record, facts, writers, resumedMs: (facts?.resumedAt ?? 0) / 1e6 };
}

describe('a pause at background work', () => {
  it('ends once another node has made the same write, and not at its claim', async () => {
    const { record, facts, resumedMs } = await play([...caught, [1000, 2, claim(1)], [4000, 2, pay(1)]]);
    expect(allHold(record)).toBe(true);
    expect(facts).toMatchObject({ node: 'order-1', customers: [keyOf(1)], successor: { node: 'order-2' } });
    expect(resumedMs).toBeGreaterThan(4000);
    expect(resumedMs).toBeLessThan(horizonMs);
  });

  it('goes on for a horizon after a claim that no write follows', async () => {
    const { record, resumedMs } = await play([...caught, [6000, 2, claim(1)]]);
    expect(allHold(record)).toBe(true);
    expect(resumedMs).toBeGreaterThan(6000 + horizonMs);
  });

  it.each<[string, Partial<FakeCall>]>([
    ['work for another customer', pay(2)],
    ['a claim that fails', { ...claim(1), effect: 'none' }],
    ['a request that is no part of the job', { ...pay(1), name: 'INSERT visits' }],
  ])('does not take %s for a takeover', async (_what, call) => {
    const { record, resumedMs } = await play([...caught, [2000, 2, call]]);
    expect(record.proofs.at(-1)).toMatchObject({ holds: false, detail: expect.stringMatching(/15 s.*--horizon/) });
    expect(resumedMs).toBeGreaterThan(giveUpMs);
  });

  it('waits at a bare BEGIN for every customer whom the node has in hand', async () => {
    const { facts, resumedMs } = await play(
      [
        [10, 1, claim(1)],
        [20, 1, claim(2)],
        [90, 1, { name: 'BEGIN', purpose: 'setup' }],
        [1000, 2, pay(2)],
        [7000, 2, pay(1)],
      ],
      { kind: 'begin' },
    );
    expect(facts).toMatchObject({ held: { name: 'BEGIN' }, successor: { how: 'took over' } });
    expect(resumedMs).toBeGreaterThan(7000);
  });

  it.each([
    [[8, 9, 7], true],
    [[8, 9, 10], false],
    [[8, 8, 9, 7], false],
  ])('knows job 7 by a value that never repeats: %j is a takeover: %s', async (numbers, isTakeover) => {
    const of = (number: number): Partial<FakeCall> => ({ name: 'INSERT payouts', path: `/${number}` });
    const others = numbers.map((number, at): Step => [2000 + 100 * at, 2, of(number)]);
    const { record, resumedMs } = await play([[10, 1, { name: 'UPDATE jobs' }], [90, 1, of(7)], ...others], {
      namesCustomer: false,
    });
    expect(allHold(record)).toBe(isTakeover);
    expect(resumedMs).toBeGreaterThan(horizonMs);
  });

  it.each([
    [[8, 9, 7], true],
    [[8, 9], false],
  ])('knows job 7 behind a bare BEGIN by its check: payouts for %j are a takeover: %s', async (paid, isTakeover) => {
    const check = (job: number): Partial<FakeCall> => ({ name: 'SELECT payouts', path: `/${job}`, effect: 'none' });
    const { record } = await play(
      [
        [10, 1, { name: 'UPDATE jobs' }],
        [90, 1, { name: 'BEGIN', purpose: 'setup', effect: 'none', transaction: 'stale' }],
        ...[7, 8, 9].map((job): Step => [1000 * job, 2, { ...check(job), transaction: `${job}` }]),
        ...paid.map((job): Step => [1000 * job + 10, 2, { name: 'INSERT payouts', transaction: `${job}` }]),
        [giveUpMs + 1000, 1, { ...check(7), transaction: 'stale' }],
      ],
      { kind: 'begin', namesCustomer: false },
    );
    expect(allHold(record)).toBe(isTakeover);
  });

  it.each<[TakeoverFacts['staleWrite']['fate'], Partial<FakeCall>]>([
    ['applied', {}],
    ['refused', { status: 409, effect: 'none' }],
    ['unknown', { ...{ protocol: 'http1' }, status: 500, effect: 'unknown' }],
    ['unknown', { status: 499, effect: 'unknown' }],
    ['unknown', { status: 499, effect: 'none' }],
    ['matched no row', { effect: 'none' }],
    ['unknown', { effect: 'pending', transaction: 'never ends' }],
  ])('tells the fate of the stale write: %s', async (fate, response) => {
    const { facts } = await play([
      [20, 1, { ...pay(1), ...response }],
      [2000, 2, pay(1)],
    ]);
    expect(facts?.staleWrite.fate).toBe(fate);
  });

  const inTransaction = (name: string, effect: 'none' | 'pending' = 'none') => ({ name, effect, transaction: 't' });

  it('tells a rollback by the sender from a refusal', async () => {
    const { facts } = await play([
      [20, 1, { ...pay(1), ...inTransaction('INSERT payouts', 'pending') }],
      [2000, 2, pay(1)],
      [2600, 1, inTransaction('ROLLBACK')],
    ]);
    expect(facts?.staleWrite.fate).toBe('rolled back');
  });

  it('names the read after which a sender has fenced itself', async () => {
    const { record, facts } = await play(
      [
        [10, 1, claim(1)],
        [90, 1, { ...inTransaction('BEGIN'), purpose: 'setup' }],
        [2000, 2, pay(1)],
        [2600, 1, inTransaction('SELECT payouts')],
        [2610, 1, inTransaction('ROLLBACK')],
      ],
      { kind: 'begin' },
    );
    expect(facts?.staleWrite).toMatchObject({ fate: 'never sent', check: { name: 'SELECT payouts' } });
    expect(record.proofs.at(-1)?.detail).toContain('write was withheld by its sender after SELECT payouts');
  });

  it('lists the later writes of the woken job that were applied, and none of its next job', async () => {
    const { facts } = await play([
      ...caught,
      [2000, 2, pay(1)],
      [2500, 1, { ...pay(1), status: 409 }],
      [2550, 1, pay(1)],
      [2600, 1, claim(1)],
      [2650, 1, pay(1)],
    ]);
    expect(facts?.staleWrite.later?.map(({ at }) => at / 1e6)).toEqual([2550]);
  });

  it('proves nothing if no node works', async () => {
    expect((await play([])).record).toMatchObject({ targets: [], proofs: [{ holds: false }] });
  });

  it('heals at once when the run is stopped', async () => {
    expect((await play(caught, { abortMs: 500 })).resumedMs).toBe(500);
  });
});

describe('a pause with the stale write first', () => {
  const steps: readonly Step[] = [...caught, [1000, 2, claim(1)], [4000, 2, pay(1)]];

  it.each([
    [false, ['order-2', 'order-1'], undefined],
    [true, ['order-1', 'order-2'], true],
  ])('%s: the writes arrive as %j', async (isStaleFirst, order, fact) => {
    const { record, facts, writers } = await play(steps, { isStaleFirst });
    expect([allHold(record), writers, facts?.isStaleFirst]).toEqual([true, order, fact]);
    expect(facts?.successor).toMatchObject({ node: 'order-2', how: 'took over' });
  });

  it('is a usual pause if the successor skips that write', async () => {
    const { record, facts } = await play(steps.slice(0, -1), { isStaleFirst: true });
    expect([allHold(record), facts?.isStaleFirst]).toEqual([true, undefined]);
  });
});

describe('a pause with a long lease', () => {
  const aged: EndedLease = { heldBy: 'store', names: ['jobs.locked_at'], endedBy: 'ageing', isOfJob: true };
  const heldBy = (holder: EndedLease['heldBy']): EndedLease => ({ heldBy: holder, names: [], isOfJob: false });

  it('waits for a reaper that comes long after three horizons', async () => {
    const { facts } = await play([...caught, [120_000, 2, claim(1)], [120_100, 2, pay(1)]], { ended: aged });
    expect(facts).toMatchObject({ hadClaim: true, lease: { endedBy: 'ageing' }, successor: { node: 'order-2' } });
  });

  it('passes over a job whose claim it has not seen', async () => {
    const { facts } = await play([[5, 1, pay(9)], ...caught, [2000, 2, pay(1)]], { ended: aged });
    expect(facts?.customers).toEqual([keyOf(1)]);
  });

  it.each([
    [aged, reaperMs, /was aged/],
    [heldBy('broker'), reaperMs, /delivers a job again/],
    [heldBy('unknown'), giveUpMs, /--horizon/],
    [heldBy('nothing'), horizonMs, /no lease.*kill/],
    [{ ...heldBy('broker'), endedBy: 'disconnecting' as const }, horizonMs + giveUpMs, /no lease.*kill/],
  ])('gives up on %j after %d ms', async (ended, limitMs, advice) => {
    const { record, resumedMs } = await play(caught, { ended });
    expect(resumedMs / limitMs).toBeCloseTo(1, 1);
    expect(record.proofs.at(-1)?.detail).toMatch(advice);
  });

  it.each(['nothing', 'unknown'] as const)('outlasts a reaper although %s seems to hold the job', async (holder) => {
    const { facts } = await play([...caught, [60_000, 2, claim(1)], [60_100, 2, pay(1)]], {
      ended: heldBy(holder),
      more: { unseenLeaseMs: 130_000 },
    });
    expect(facts?.successor).toMatchObject({ node: 'order-2', how: 'took over' });
  });

  it('awaits no reaper for a job behind a row lock, although its node has a heartbeat', async () => {
    const { facts, resumedMs } = await play(caught, { ended: { ...aged, isOfJob: false }, isLocking: true });
    expect(facts?.lease).toEqual({ heldBy: 'lock', names: [] });
    expect(resumedMs / horizonMs).toBeCloseTo(1, 1);
  });

  it.each<[EndedLease, number, string]>([
    [aged, 1e6, 'nothing'],
    [heldBy('unknown'), 1e6, 'nothing'],
    [heldBy('broker'), 1e6, 'broker'],
    [aged, 9000, 'store'],
  ])('finds that %j, with an added node that never comes in %d ms, is held by %s', async (ended, abortMs, holder) => {
    const { facts } = await play(caught, { ended, abortMs, more: { hasAddedNode: true } });
    expect(facts?.lease?.heldBy).toBe(holder);
  });

  it('judges a write that the woken node makes seconds after the held one', async () => {
    const second: Step = [10_500, 1, { name: 'UPDATE reports', path: keyOf(1) }];
    const { facts, resumedMs } = await play([...caught, [2000, 2, pay(1)], second], { ended: aged, durationMs: 3000 });
    expect(resumedMs).toBeLessThan(8500);
    expect(facts?.staleWrite.overwritten).toEqual(['reports.text']);
  });

  const election: readonly Step[] = [
    [1000, 2, { name: 'SET leader', effect: 'none' }],
    [3000, 2, { name: 'SET leader' }],
    [3100, 2, claim(2)],
  ];

  it('takes a standby that has won the lock for a successor', async () => {
    const { facts } = await play([...caught, ...election], { ended: heldBy('unknown'), isClaim: false });
    expect(facts).toMatchObject({ hadClaim: true, hadLed: true, successor: { node: 'order-2' } });
  });

  it.each<[string, readonly Step[], EndedLease]>([
    ['of a node that was at work before it', [[500, 2, claim(3)]], heldBy('unknown')],
    ['while the job has a lease of its own', [], aged],
  ])('takes no election %s for a takeover', async (_, before, ended) => {
    expect((await play([...caught, ...before, ...election], { ended })).facts?.successor).toBeUndefined();
  });

  it('keeps the pauses after a claim apart from those before it', async () => {
    const jobOf = async (isClaim: boolean) => (await play([...caught, [2200, 2, pay(1)]], { isClaim })).facts?.job;
    expect(await jobOf(true)).not.toBe(await jobOf(false));
  });

  it('had no claim if another node could do the work at any time', async () => {
    const { facts } = await play([...caught, [2200, 2, pay(1)]], { isClaim: false });
    expect(facts).toMatchObject({ hadClaim: false, successor: { node: 'order-2' } });
  });

  it.each([
    [true, 'applied'],
    [false, 'changed nothing'],
    [undefined, 'unknown'],
  ])('asks the store about a script: a change %s is %s', async (hasChanged, fate) => {
    const script = { ...pay(1), protocol: 'redis', method: 'EVAL' };
    const { facts } = await play(
      [
        [10, 1, claim(1)],
        [20, 1, script],
        [2000, 2, pay(1)],
      ],
      { ended: aged, hasChanged },
    );
    expect(facts?.staleWrite.fate).toBe(fate);
  });
});
