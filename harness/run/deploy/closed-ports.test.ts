import { expect, it } from 'vitest';
import { watchClosedPorts } from './closed-ports.ts';

/** Returns whether it counts as started at once, and after half of the time for the start. */
async function startedWith({ role = 'worker', listed = [8000], open = [] as number[], isComputing = false }) {
  const clock = { ms: 0 };
  const mayStayClosed = watchClosedPorts({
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
  const first = await ask();
  clock.ms = 45_000;
  return [first, await ask()];
}

it.each([
  ['a server that has opened its second port', { role: 'api', listed: [8000, 8080], open: [8080] }, [true, true]],
  ['a worker with the port of a debugger', { listed: [9229] }, [true, true]],
  ['an idle worker with another port', {}, [false, true]],
  ['a service that is still building', { isComputing: true }, [false, false]],
  ['a service that listens at a port which it does not list', { open: [3000] }, [false, false]],
  ['the service that clients call', { role: 'api' }, [false, false]],
])('decides when %s has started', async (_, given, expected) => expect(await startedWith(given)).toEqual(expected));
