import { expect, it } from 'vitest';
import { createReadiness } from './readiness.ts';

/** An exploration of one service without a port, which never calls another. Resolves with what is said after 11 s. */
async function after11s(listening: readonly number[]) {
  const clock = { ms: 0 };
  const kinds: unknown[] = [];
  const options = {
    target: { ready: async () => true, clientRole: 'api' },
    driver: { prepare: undefined, status: async () => ({ state: 'running' }) },
    plane: { hasCalled: () => false },
    ends: { isBeforeLoad: true, countOf: () => 0 },
    lives: new Map([['feeds', { dependsOn: new Map() }]]),
    awaitsSilent: true,
    healthyMs: 90_000,
    now: () => clock.ms * 1e6,
    sleep: async () => undefined,
    onlyListening: { add: () => kinds.push('only listens') },
    remark: (_text: string, about: { kind: string }) => kinds.push(about.kind),
  } as unknown as Parameters<typeof createReadiness>[0];
  const readiness = createReadiness(options, new Map(), { listeningPortsOf: async () => listening });
  const ask = () => readiness({ name: 'feeds', role: 'feeds' }, 'ready', new AbortController().signal);
  const first = await ask();
  clock.ms = 11_000;
  return [first !== undefined, (await ask()) !== undefined, kinds];
}

it('takes a service that listens for ready, and waits for one that shows nothing', async () =>
  expect([await after11s([80]), await after11s([])]).toEqual([
    [true, false, ['only listens']],
    [true, true, []],
  ]));

/** A service that has connected to its database, and whose image exposes a port that stays closed. */
async function secondsUntilReady(isComputingAt: (second: number) => boolean): Promise<number> {
  let ms = 0;
  const options = {
    target: { ready: async () => true, clientRole: 'api' },
    driver: {
      ...{ prepare: undefined, addresses: {} },
      status: async () => ({ state: 'running' }),
      isComputing: async () => isComputingAt(ms / 1000),
    },
    plane: { hasCalled: () => true },
    ends: { isBeforeLoad: true, countOf: () => 0 },
    lives: new Map([['pay', { dependsOn: new Map(), dockerfile: { ports: [8080], givesCommand: true } }]]),
    healthyMs: 90_000,
    now: () => ms * 1e6,
  } as unknown as Parameters<typeof createReadiness>[0];
  const readiness = createReadiness(options, new Map([['pay', 'http://127.0.0.1:1']]), {});
  while ((await readiness({ name: 'pay', role: 'pay' }, 'ready', new AbortController().signal)) !== undefined)
    ms += 200;
  return Math.round(ms / 1000);
}

it.each<[string, (second: number) => boolean, number]>([
  ['is idle', () => false, 11],
  ['computes for 30 s, with a pause', (second) => second < 30 && (second < 12 || second > 14), 34],
  ['spins', () => true, 73],
])('takes a service with a closed port for a worker only once its start is over: it %s', async (_, isBusy, seconds) =>
  expect(await secondsUntilReady(isBusy)).toBe(seconds),
);
