import { expect, it } from 'vitest';
import { Relapses } from './relapses.ts';

/** A node that was ready, and has just failed its check. */
async function relapsed() {
  const node = { ends: 0, ms: 0, reason: undefined as string | undefined };
  const relapses = new Relapses(
    () => node.ends,
    () => node.ms * 1e6,
  );
  relapses.patienceMs = 1000;
  const readiness = relapses.watch(async () => node.reason);
  const ask = (change: Partial<typeof node>) => {
    Object.assign(node, change);
    return readiness({ name: 'api', role: 'api' }, 'ready', new AbortController().signal);
  };
  await ask({});
  await ask({ reason: '503' });
  return { relapses, ask };
}

it('stops waiting for a node that has relapsed, and names it', async () => {
  const { relapses, ask } = await relapsed();
  expect([await ask({ ms: 999 }), await ask({ ms: 1000 }), relapses.nodes]).toEqual(['503', undefined, ['api']]);
});

it('waits for a new process, however slowly that starts', async () => {
  const { relapses, ask } = await relapsed();
  expect([await ask({ ends: 1 }), await ask({ ms: 60_000 }), relapses.nodes]).toEqual(['503', '503', []]);
});

it('gives each relapse its own time', async () => {
  const { ask } = await relapsed();
  await ask({ reason: undefined });
  expect(await ask({ ms: 5000, reason: '503' })).toBe('503');
});

it('can be strict for one wait', async () => {
  const { relapses, ask } = await relapsed();
  await relapses.strictly(async () => expect(await ask({ ms: 5000 })).toBe('503'));
  expect(await ask({})).toBeUndefined();
});
