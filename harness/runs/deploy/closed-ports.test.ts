import { expect, it } from 'vitest';
import { watchClosedPorts } from './closed-ports.ts';

/** Returns when it counts as started: 0 at once, 1 after 5 s, 2 after half of the time for the start, -1 never. */
async function startedWith({ role = 'worker', listed = [8000], open = [] as number[], isComputing = false }) {
  const clock = { ms: 0 };
  const { mayStayClosed } = watchClosedPorts({
    target: { clientRole: 'api', ports: { [role]: Object.fromEntries(listed.map((port) => [`p${port}`, { port }])) } },
    driver: {
      prepare: undefined,
      isComputing: () => isComputing,
      addresses: { listenersOf: () => open.map((port) => ({ host: '0.0.0.0', port })) },
    },
    plane: { onTraffic: () => () => undefined },
    ...{ lives: new Map([[role, {}]]), ends: { isBeforeLoad: true }, healthyMs: 90_000, runDirectory: 'none' },
    ...{ now: () => clock.ms * 1e6, sleep: async () => undefined, remark: () => undefined },
  } as never);
  const ask = () => mayStayClosed({ name: role, role }, listed[0] ?? 0, new AbortController().signal);
  const answers = [];
  for (const ms of [0, 5000, 45_000]) {
    clock.ms = ms;
    answers.push(await ask());
  }
  return answers.indexOf(true);
}

it.each([
  ['a server that has opened only its second port', { role: 'api', listed: [8000, 8080], open: [8080] }, 2],
  ['a server whose first port is that of a debugger', { role: 'api', listed: [9229, 8080], open: [8080] }, 1],
  ['a worker with the port of a debugger', { listed: [9229] }, 1],
  ['an idle worker with another port', {}, 2],
  ['a service that is still building', { isComputing: true }, -1],
  ['a service that listens at a port which it does not list', { open: [3000] }, -1],
  ['the service that clients call, at a port that debuggers use too', { role: 'api', listed: [5005] }, -1],
])('decides when %s has started', async (_, given, expected) => expect(await startedWith(given)).toBe(expected));
