import { expect, it } from 'vitest';
import { startInWaves } from './added-replicas.ts';
import type { AwaitReady } from './site.ts';

/** What happens at which second, on virtual time. `api-1` runs one statement for `migratesMs`. */
async function startWith(
  addedNodes: readonly string[],
  migratesMs = 0,
  needsGateway = false,
): Promise<readonly string[]> {
  const events: string[] = [];
  let ms = 0;
  const statement = { edge: { from: 'api-1' }, protocol: 'postgres', receivedAt: 0 };
  const options = {
    target: { project: { addedNodes } },
    lives: new Map([['gateway', { dependsOn: new Map([['api', 'service_started']]) }]]),
    plane: { onTraffic: () => () => undefined, inFlight: () => (ms <= migratesMs ? [statement] : []) },
    signal: new AbortController().signal,
    healthyMs: 90_000,
    now: () => ms * 1e6,
    async sleep(forMs: number) {
      ms += forMs;
    },
  };
  const nodes = ['api-1', 'api-2', 'db', 'gateway'].map((name) => ({ name, role: name.replace(/-\d/, '') }));
  const note = (verb: string) => async (some: readonly { name: string }[]) =>
    void events.push(`${ms / 1000} ${verb} ${some.map(({ name }) => name)}`);
  const timeOut: AwaitReady = async (_nodes, _stage, withinMs = options.healthyMs) => {
    ms += withinMs;
    throw new Error('not healthy');
  };
  await startInWaves(options as never, nodes, needsGateway ? timeOut : note('await'), note('start'));
  return events;
}

it("starts a project's own replicas at once", async () =>
  expect(await startWith([])).toEqual(['0 start api-1,api-2,db,gateway']));

it('starts an added replica after the first has migrated, and before what depends on it', async () =>
  expect(await startWith(['api-2'], 5000)).toEqual([
    '0 start api-1,db',
    '0 await api-1',
    '6 start api-2',
    '6 start gateway',
  ]));

it('does not wait for a statement that never ends', async () =>
  expect(await startWith(['api-2'], Number.POSITIVE_INFINITY)).toContain('30 start api-2'));

it('starts a dependant without which the first replica does not become healthy', async () =>
  expect(await startWith(['api-2'], 0, true)).toEqual(['0 start api-1,db', '31 start api-2', '31 start gateway']));
