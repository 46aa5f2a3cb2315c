/** `t.race`, through the real performer and host, against a server that keeps sessions in a cookie. */
import { describe, expect, it } from 'vitest';
import type { Journey, RunContext } from './definition.ts';
import type { Manner } from './host/manner.ts';
import { performerOf, serve } from './test-support/index.ts';

/** `/as/NAME` signs in. Every response is `NODE NAME`, with the name that the request's cookie had. */
const replica = (node: string) =>
  serve(node, ({ url = '', headers }, response) => {
    if (url.startsWith('/as/')) response.setHeader('set-cookie', `name=${url.slice(4)}; Path=/`);
    response.end(`${node} ${headers.cookie?.replace('name=', '') ?? 'nobody'}`);
  });

async function perform(run: Journey['run'], manner?: Manner, nodes = ['api-1']) {
  return performerOf(run, await Promise.all(nodes.map(replica)))(manner);
}

const get = async (t: RunContext, path = '/'): Promise<string> => (await t.fetch(path)).text();

const bobFirst: Manner = { race: ([ann, bob]) => bob.act().then(ann.act) };

describe('t.race', () => {
  it('gives each actor a copy of the cookies, which neither the other nor the journey sees change', async () => {
    const { result } = await perform(async (t) => {
      await get(t, '/as/guest');
      const signIn = (name: string) => async (own: RunContext) => [await get(own, `/as/${name}`), await get(own)];
      return { ...(await t.race({ ann: signIn('ann'), bob: signIn('bob') })), after: await get(t) };
    }, bobFirst);
    expect(result).toEqual({
      ann: ['api-1 guest', 'api-1 ann'],
      bob: ['api-1 guest', 'api-1 bob'],
      after: 'api-1 guest',
    });
  });

  it('runs the set-ups of both actors first, each with the cookies of its actor, and counts them for neither', async () => {
    const told: unknown[] = [];
    const signedIn = (name: string) => ({
      setUp: (own: RunContext) => get(own, `/as/${name}`),
      act: async (own: RunContext, prepared: string) => [prepared, await get(own)],
    });
    const { result, steps } = await perform((t) => t.race({ ann: signedIn('ann'), bob: signedIn('bob') }), {
      race: async ([ann, bob]) => told.push((await bob.act()).length, (await ann.act()).length),
    });
    expect(result).toEqual({ ann: ['api-1 nobody', 'api-1 ann'], bob: ['api-1 nobody', 'api-1 bob'] });
    expect([told, steps.map(({ actor }) => actor)]).toEqual([
      [1, 1],
      [undefined, undefined, 'bob', 'ann'],
    ]);
  });

  it('has no race after a set-up that fails', async () => {
    const acted: string[] = [];
    const bob = { setUp: () => Promise.reject(new Error('no basket')), act: () => acted.push('bob') };
    const { ok } = await perform((t) => t.race({ ann: () => acted.push('ann'), bob }));
    expect([acted, ok]).toEqual([[], false]);
  });

  it('gives each actor a replica of its own, with the cookies of the set-up', async () => {
    const { result } = await perform((t) => get(t, '/as/guest').then(() => t.race({ ann: get, bob: get })), {}, [
      'api-1',
      'api-2',
    ]);
    expect(result).toEqual({ ann: 'api-1 guest', bob: 'api-2 guest' });
  });

  it('counts the steps of a closure for the actor that runs it, and tells them to the director', async () => {
    const told: unknown[] = [];
    const { steps } = await perform(
      async (t) => {
        const act = (name: string) => () => get(t, `/${name}`).then(() => t.step(`wait of ${name}`, () => t.sleep(0)));
        await get(t, '/before');
        await t.race({ ann: act('ann'), bob: act('bob') });
        await get(t, '/after');
      },
      { race: async (actors) => told.push(...(await Promise.all(actors.map(({ act }) => act())))) },
    );
    expect(told).toMatchObject(['ann', 'bob'].map((name) => [{ name: `GET /${name}` }, { name: `wait of ${name}` }]));
    expect(steps.filter(({ actor }) => actor === undefined)).toMatchObject([
      { name: 'GET /before' },
      { name: 'GET /after' },
    ]);
  });

  it('begins the actors when the director says so', async () => {
    const { steps } = await perform((t) => t.race({ ann: get, bob: get }), bobFirst);
    expect(steps.map(({ actor }) => actor)).toEqual(['bob', 'ann']);
  });

  it('begins both at once without a director, which is no overlap by chance', async () => {
    const [ann, bob] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const meet = (own: typeof ann, other: typeof ann) => (t: RunContext) =>
      t.step('meet', () => {
        own.resolve();
        return other.promise;
      });
    const performed = await perform((t) => t.race({ ann: meet(ann, bob), bob: meet(bob, ann) }));
    expect(performed).toMatchObject({ ok: true, hasOverlap: undefined });
  });

  it('ends the journey, without a mistake, if the director leaves an actor out', async () => {
    const performed = await perform((t) => t.race({ ann: get, bob: get }).then(() => get(t, '/after')), {
      race: ([ann]) => ann.act(),
    });
    expect(performed).not.toHaveProperty('thrown');
    expect(performed.steps).toMatchObject([{ actor: 'ann' }]);
  });

  it("lets the other actor end, and throws the journey's own error rather than a missing answer", async () => {
    const { thrown, steps } = await perform(
      (t) =>
        t.race({
          ann: () => get(t).then(() => Promise.reject(new Error('a mistake of ann'))),
          bob: () => t.step('pay', () => Promise.reject(new Error('reset'))),
        }),
      bobFirst,
    );
    expect(thrown).toMatchObject({ is: 'error', message: expect.stringContaining('a mistake of ann') });
    expect(steps).toMatchObject([
      { actor: 'bob', outcome: 'no answer' },
      { actor: 'ann', outcome: 'ok' },
    ]);
  });

  it.each([
    ['nothing', undefined],
    ['a list', [get, get]],
    ['one actor', { ann: get }],
    ['three actors', { ann: get, bob: get, eve: get }],
    ['a promise', { ann: get, bob: Promise.resolve() }],
    ['a name with a space', { ann: get, 'b ob': get }],
  ])('refuses %s before any step', async (_, actors) => {
    const { thrown, steps } = await perform((t) => t.race(actors as never));
    expect([thrown?.message, steps]).toEqual([expect.stringContaining('t.race: expected two functions'), []]);
  });

  it('refuses a second race', async () => {
    const { thrown } = await perform((t) => t.race({ ann: get, bob: get }).then(() => t.race({ eve: get, joe: get })));
    expect(thrown?.message).toContain('t.race was called twice');
  });
});

it('steps overlap by chance in Promise.all, and not one after the other', async () => {
  const wait = (t: RunContext): Promise<void> => t.step('wait', () => t.sleep(0));
  expect((await perform((t) => Promise.all([wait(t), wait(t)]))).hasOverlap).toBe(true);
  expect((await perform((t) => wait(t).then(() => wait(t)))).hasOverlap).toBeUndefined();
});
