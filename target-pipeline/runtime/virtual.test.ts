import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { IncomingRequest, OutgoingResponse, Runtime, TransportError } from './port.ts';
import { createVirtualWorld, type VirtualNode, type VirtualWorld } from './virtual.ts';

const outcomeOf = (promise: Promise<unknown>): Promise<string> =>
  promise.then(
    () => 'completed',
    (error: TransportError) => error.kind,
  );

async function serve(
  node: VirtualNode,
  handler: (request: IncomingRequest) => OutgoingResponse | Promise<OutgoingResponse>,
): Promise<void> {
  await node.runtime.transport.listen({
    port: 80,
    host: '0.0.0.0',
    maxBodyBytes: 100,
    handler: async (request) => handler(request),
  });
}

const get = (runtime: Runtime, url: string, deadlineMs = 1_000) =>
  runtime.transport.request({ url, method: 'GET', deadlineMs });

function twoNodes(): { world: VirtualWorld; a: VirtualNode; b: VirtualNode } {
  const world = createVirtualWorld({ seed: 1 });
  return { world, a: world.node('a'), b: world.node('b') };
}

describe('virtual time', () => {
  it('passes only when the test says so, and ends sleeps in the order of their due times', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const { timers, clock } = world.node('a').runtime;
    const woken: [string, number][] = [];
    for (const [name, ms] of [
      ['late', 30],
      ['early', 10],
      ['also early', 10],
    ] as const)
      void timers.sleep(ms).then(() => woken.push([name, clock.monotonicMs()]));
    await world.advance(9.999);
    expect(woken).toEqual([]);
    await world.advance(100);
    expect(woken).toEqual([
      ['early', 10],
      ['also early', 10],
      ['late', 30],
    ]);
    expect(clock.monotonicMs()).toBeCloseTo(109.999);
  });

  it('runs a whole chain of sleeps in one advance', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const { timers } = world.node('a').runtime;
    let laps = 0;
    void (async () => {
      for (;;) {
        await timers.sleep(10);
        laps += 1;
      }
    })();
    await world.advance(1_000);
    expect(laps).toBe(100);
  });

  it('runs timers in the order of their due times, equal ones in the order they were created, and no cancelled ones', async () => {
    const plan = fc.record({ ms: fc.nat({ max: 20 }), cancelled: fc.boolean() });
    await fc.assert(
      fc.property(fc.array(plan, { maxLength: 60 }), async (plans) => {
        const world = createVirtualWorld({ seed: 1 });
        const { timers } = world.node('a').runtime;
        const fired: number[] = [];
        for (const [index, { ms, cancelled }] of plans.entries()) {
          const cancel = timers.after(ms, () => fired.push(index));
          if (cancelled) cancel();
        }
        await world.advance(30);
        const expected = [...plans.entries()]
          .filter(([, { cancelled }]) => !cancelled)
          .sort(([, a], [, b]) => a.ms - b.ms);
        expect(fired).toEqual(expected.map(([index]) => index));
      }),
    );
  });

  it('rejects a sleep with the reason of its signal', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const stop = new AbortController();
    const sleeping = world.node('a').runtime.timers.sleep(10, stop.signal);
    stop.abort('enough');
    await expect(sleeping).rejects.toBe('enough');
    await expect(world.node('a').runtime.timers.sleep(10, stop.signal)).rejects.toBe('enough');
  });

  it('fires timers by the clock of their node, even if that clock runs fast or slows down', async () => {
    const world = createVirtualWorld({ seed: 1 });
    const slow = world.node('slow');
    const fast = world.node('fast');
    fast.setClockRate(2);
    const fired: Record<string, number> = {};
    slow.runtime.timers.after(100, () => (fired['slow'] = world.nowMs()));
    fast.runtime.timers.after(100, () => (fired['fast'] = world.nowMs()));
    await world.advance(50);
    slow.setClockRate(0.5);
    await world.advance(500);
    expect(fired['fast']).toBeCloseTo(50);
    expect(fired['slow']).toBeCloseTo(150);
  });

  it('changes the wall clock without changing the monotonic clock', async () => {
    const world = createVirtualWorld({ seed: 1, startWallMs: 1_000 });
    const node = world.node('a');
    node.stepWallClock(-400);
    await world.advance(5);
    expect([node.runtime.clock.wallMs(), node.runtime.clock.monotonicMs()]).toEqual([605, 5]);
  });

  it('throws if a promise does not settle within the limit', async () => {
    const world = createVirtualWorld({ seed: 1 });
    await expect(world.until(world.node('a').runtime.timers.sleep(100), 50)).rejects.toThrow(
      'still pending after 50 ms',
    );
  });
});

describe('virtual nodes', () => {
  it('delay everything that becomes due while they are paused, and do it at once when they are resumed', async () => {
    const { world, a } = twoNodes();
    const fired: number[] = [];
    a.runtime.timers.after(10, () => fired.push(world.nowMs()));
    a.pause();
    await world.advance(500);
    expect(fired).toEqual([]);
    a.resume();
    await world.advance(0);
    expect(fired).toEqual([500]);
    expect(a.runtime.clock.monotonicMs()).toBe(500);
  });

  it('run no timer, log line or disk operation of a crashed process', async () => {
    const { world, a } = twoNodes();
    const effects: string[] = [];
    const runtime = a.runtime;
    runtime.timers.after(10, () => effects.push('timer'));
    void runtime.timers.sleep(10).then(() => effects.push('sleep'));
    a.crash();
    runtime.timers.after(10, () => effects.push('timer after the crash'));
    runtime.log.info('after.the.crash');
    void runtime.disk.readFile('x').then(() => effects.push('read'));
    await world.advance(100);
    expect([effects, world.logs]).toEqual([[], []]);
  });

  it('get the same random numbers from the same seed, and different ones from another seed', () => {
    const draw = (seed: number, name: string) =>
      Array.from({ length: 5 }, () => createVirtualWorld({ seed }).node(name).runtime.random.uniform());
    expect(draw(1, 'a')).toEqual(draw(1, 'a'));
    expect(draw(1, 'a')).not.toEqual(draw(2, 'a'));
    expect(draw(1, 'a')).not.toEqual(draw(1, 'b'));
    expect(draw(1, 'a').every((x) => x >= 0 && x < 1)).toBe(true);
  });
});

describe('virtual network', () => {
  it('delivers a request and its response, each after its delay', async () => {
    const { world, a, b } = twoNodes();
    await serve(b, async ({ method, path, query, headers, body }) => ({
      status: 201,
      body: JSON.stringify([method, path, query.get('q'), headers['x-y'], Buffer.from(body).toString()]),
    }));
    world.network.planCall = () => ({ requestMs: 3, responseMs: 4 });
    const response = await world.until(
      a.runtime.transport.request({
        url: 'http://b:80/caf%C3%A9?q=1',
        method: 'PUT',
        headers: { 'X-Y': 'z' },
        body: 'hi',
        deadlineMs: 50,
      }),
    );
    expect(response).toEqual({ status: 201, headers: {}, body: '["PUT","/café","1","z","hi"]' });
    expect(world.nowMs()).toBe(7);
  });

  it.each([
    ['refused', 'refused', 0],
    ['request-dropped', 'timeout', 0],
    ['request-broken', 'lost', 0],
    ['response-dropped', 'timeout', 1],
    ['response-broken', 'lost', 1],
    ['duplicated', 'completed', 2],
  ] as const)('a request with the fate %s ends as %s, and is handled %i times', async (fate, outcome, executions) => {
    const { world, a, b } = twoNodes();
    let executed = 0;
    await serve(b, () => ({ status: (executed += 1) && 200 }));
    world.network.planCall = () => ({ fate });
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/')))).toBe(outcome);
    await world.advance(10);
    expect(executed).toBe(executions);
  });

  it('refuses a request to a port without a listener, and to a crashed node', async () => {
    const { world, a, b } = twoNodes();
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/')))).toBe('refused');
    await serve(b, () => ({ status: 200 }));
    b.crash();
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/')))).toBe('refused');
  });

  it('breaks the connection if the callee crashes while it handles a request', async () => {
    const { world, a, b } = twoNodes();
    await serve(b, () => new Promise(() => undefined));
    const outcome = outcomeOf(get(a.runtime, 'http://b:80/'));
    await world.advance(5);
    b.crash();
    expect(await world.until(outcome)).toBe('lost');
    expect(world.nowMs()).toBeLessThan(10);
  });

  it('delivers a request to a paused node when it is resumed, even if the caller has timed out', async () => {
    const { world, a, b } = twoNodes();
    let executed = 0;
    await serve(b, () => ({ status: (executed += 1) && 200 }));
    b.pause();
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/', 20)))).toBe('timeout');
    expect(executed).toBe(0);
    b.resume();
    await world.advance(1);
    expect(executed).toBe(1);
  });

  it('tells the callee that the caller disconnected', async () => {
    const { world, a, b } = twoNodes();
    const aborted: number[] = [];
    await serve(b, ({ signal }) => {
      signal.addEventListener('abort', () => aborted.push(world.nowMs()));
      return new Promise(() => undefined);
    });
    const stop = new AbortController();
    const outcome = outcomeOf(
      a.runtime.transport.request({ url: 'http://b:80/', method: 'GET', deadlineMs: 100, signal: stop.signal }),
    );
    await world.advance(10);
    stop.abort();
    expect(await outcome).toBe('aborted');
    await world.advance(10);
    expect(aborted).toEqual([11]);
  });

  it('drops requests between the groups of a partition until it is healed', async () => {
    const { world, a, b } = twoNodes();
    let executed = 0;
    await serve(b, () => ({ status: (executed += 1) && 200 }));
    world.network.partition([['a'], ['b']]);
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/')))).toBe('timeout');
    expect(executed).toBe(0);
    expect(await world.until(outcomeOf(get(world.node('c').runtime, 'http://b:80/')))).toBe('completed');
    world.network.heal();
    expect(await world.until(outcomeOf(get(a.runtime, 'http://b:80/')))).toBe('completed');
  });

  it('drops a response if a partition begins while the callee handles the request', async () => {
    const { world, a, b } = twoNodes();
    await serve(b, async () => {
      await b.runtime.timers.sleep(10);
      return { status: 200 };
    });
    const outcome = outcomeOf(get(a.runtime, 'http://b:80/'));
    await world.advance(5);
    world.network.partition([['a'], ['b']]);
    expect(await world.until(outcome)).toBe('timeout');
  });

  it('responds with an error if the handler throws or the body is too large', async () => {
    const { world, a, b } = twoNodes();
    await serve(b, () => {
      throw new Error('oops');
    });
    expect(await world.until(get(a.runtime, 'http://b:80/'))).toMatchObject({
      status: 500,
      body: expect.stringContaining('urn:seamproof:problem:server-error'),
    });
    expect(world.logs.map(({ node, event }) => [node, event])).toEqual([['b', 'http.handler-failed']]);
    const tooLarge = a.runtime.transport.request({
      url: 'http://b:80/',
      method: 'POST',
      body: 'x'.repeat(101),
      deadlineMs: 50,
    });
    expect(await world.until(tooLarge)).toMatchObject({ status: 413 });
  });
});

describe('virtual disk', () => {
  const bytes = (text: string): Uint8Array => Buffer.from(text);
  const read = async (node: VirtualNode, path: string) =>
    (await node.runtime.disk.readFile(path)) &&
    Buffer.from((await node.runtime.disk.readFile(path)) as Uint8Array).toString();

  async function fileWith(node: VirtualNode, synced: string, unsynced: string): Promise<void> {
    const { disk } = node.runtime;
    await disk.mkdirp('/data');
    const file = await disk.openAppend('/data/wal');
    await disk.syncDirectory('/data');
    await file.append(bytes(synced));
    await file.sync();
    await file.append(bytes(unsynced));
    expect(file.size()).toBe(synced.length + unsynced.length);
  }

  it('keeps only synced bytes in a crash', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'kept', 'lost');
    expect(await read(a, '/data/wal')).toBe('keptlost');
    a.crash();
    expect(await read(a, '/data/wal')).toBe('kept');
  });

  it('can keep a part of the unsynced bytes', async () => {
    const tails = new Set<string>();
    for (let seed = 0; seed < 40; seed++) {
      const node = createVirtualWorld({ seed }).node('a');
      await fileWith(node, 'kept', 'torn');
      node.crash('cut');
      tails.add((await read(node, '/data/wal')) ?? '');
    }
    expect([...tails].sort()).toEqual(['kept', 'keptt', 'keptto', 'kepttor', 'kepttorn']);
  });

  it('can keep the length of the file without all of its contents', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'kept', 'x'.repeat(1_000));
    a.crash('garbled');
    expect(await read(a, '/data/wal')).toMatch(/^keptx*\0+$/);
  });

  it('undoes the creation and renaming of files in a crash if their directory was not synced', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'old', '');
    const { disk } = a.runtime;
    const fresh = await disk.openAppend('/data/new');
    await fresh.append(bytes('new'));
    await fresh.sync();
    await disk.rename('/data/new', '/data/wal');
    expect(await read(a, '/data/wal')).toBe('new');
    a.crash();
    expect(await read(a, '/data/wal')).toBe('old');
    expect(await a.runtime.disk.list('/data')).toEqual(['wal']);
  });

  it('keeps a renaming and a removal in a crash if the directory was synced', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'old', '');
    const { disk } = a.runtime;
    await disk.rename('/data/wal', '/data/wal.1');
    await disk.syncDirectory('/data');
    a.crash();
    expect(await a.runtime.disk.list('/data')).toEqual(['wal.1']);
    await a.runtime.disk.remove('/data/wal.1');
    await a.runtime.disk.syncDirectory('/data');
    a.crash();
    expect(await a.runtime.disk.list('/data')).toEqual([]);
  });

  it('syncs the bytes appended before the sync began, not those appended while it runs', async () => {
    const { world, a } = twoNodes();
    await fileWith(a, '', 'one');
    a.disk.syncMs = 10;
    const file = await a.runtime.disk.openAppend('/data/wal');
    const synced = file.sync();
    await world.advance(5);
    await file.append(bytes('two'));
    await world.until(synced);
    a.crash();
    expect(await read(a, '/data/wal')).toBe('one');
  });

  it('fails on request: a failed append writes half of the bytes, and a failed sync makes none of them durable', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'kept', '');
    const file = await a.runtime.disk.openAppend('/data/wal');
    a.disk.failNext('append');
    await expect(file.append(bytes('halfhalf'))).rejects.toThrow('injected append failure');
    expect(await read(a, '/data/wal')).toBe('kepthalf');
    a.disk.failNext('sync', 'EIO');
    await expect(file.sync()).rejects.toThrow('EIO');
    a.crash();
    expect(await read(a, '/data/wal')).toBe('kept');
  });

  it('undoes an unsynced truncation in a crash', async () => {
    const { a } = twoNodes();
    await fileWith(a, 'kept', '');
    const file = await a.runtime.disk.openAppend('/data/wal');
    await file.truncate(1);
    expect(await read(a, '/data/wal')).toBe('k');
    a.crash('cut');
    expect(await read(a, '/data/wal')).toBe('kept');
  });
});
