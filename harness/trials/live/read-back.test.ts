/** A simulated shop whose customers read their order, through a cache that may keep it for too long. */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { temporaryDirectory } from '../../../tests/test-support/whole-run.ts';
import type { Reads } from '../../customers/index.ts';
import type { Lessons, RunningSystem } from '../../learn/index.ts';
import { readRulings } from '../../rulings/index.ts';
import type { HttpRequest } from '../../workloads/journeys/messages.ts';
import { rejudge } from '../verdict/rejudge.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { type Explored, exploredIn, exploreSimulated, teamRulings } from './test-support/index.ts';

interface Moment {
  /** Of the customer's row. */
  readonly state: string | undefined;
  /** A step has got no answer. */
  readonly hasFailed: boolean;
  /** How often this customer has read, and how many have come so far. */
  readonly reads: number;
  readonly customers: number;
  /** So many have failed, and so many nodes have ended since this one came. */
  readonly failures: number;
  readonly restarts: number;
}

/** A number is a status without a body. */
type Page = (moment: Moment) => object | number;

const request: HttpRequest = {
  url: '/',
  method: 'GET',
  headers: {},
  body: undefined,
  redirect: 'manual',
  hasCookies: false,
};

const withPage =
  (page: Page, named: readonly string[] = []) =>
  (system: RunningSystem): RunningSystem => {
    let customers = 0;
    let failures = 0;
    return {
      ...system,
      async visit(journey, customer) {
        const earlierEnds = system.ends.length;
        let order = '';
        let hasFailed = false;
        let count = 0;
        customers += 1;
        const reads: Reads = {
          requests: new Map([['GET /order', request]]),
          named,
          ids: new Map(),
          async send() {
            const { tables } = await system.state.read();
            const row = tables.find(({ name }) => name === 'orders')?.rows.get(order);
            const restarts = system.ends.length - earlierEnds;
            const moment = {
              state: row?.['state'] as string | undefined,
              hasFailed,
              reads: ++count,
              customers,
              failures,
              restarts,
            };
            const shown = page(moment);
            if (typeof shown === 'number') return { status: shown, body: new Uint8Array() };
            return { status: 200, body: Buffer.from(JSON.stringify(shown)) };
          },
        };
        const beforeStep = async (name: string): Promise<void> => customer.beforeStep?.(name, async () => reads);
        const visit = await system.visit(journey, { ...customer, beforeStep });
        order = visit.ids.get('id') ?? '';
        hasFailed = visit.steps.some(({ outcome }) => outcome === 'no answer');
        if (hasFailed) failures += 1;
        return { ...visit, reads };
      },
    };
  };

const right: Page = ({ state = 'none' }) => ({ order: { state } });
const stale: Page = (moment) => right(moment.hasFailed ? { ...moment, state: undefined } : moment);

const lostAnswer = 'order: lost-response client>api POST /orders';
const shop: Blueprint = { ...plainShop, hasRetry: false };
const explore = (page: Page, only = lostAnswer, blueprint = shop): Promise<Explored> =>
  exploreSimulated(blueprint, { system: withPage(page), only: [only], rulings: readRulings('') });
const kindsIn = ({ verdict, endings }: Explored): readonly string[] => [verdict, ...endings.map(({ kind }) => kind)];

const directory = temporaryDirectory();
afterAll(() => directory.remove());

function rulingsIn(text: string) {
  const file = path.join(directory.path, 'accepted.yaml');
  writeFileSync(file, text);
  return readRulings(file);
}

const judgedAgain = ({ log }: Explored, acceptFile: string): Promise<Explored> =>
  exploredIn(rejudge(JSON.parse(JSON.stringify(log)), rulingsIn(acceptFile), ''));

it.each<[string, Page, number]>([
  ['one customer if it is the same in the end', () => ({ token: crypto.randomUUID(), title: 'Shop' }), 8],
  ['two customers if it differs', ({ state, customers }) => (state ? { state } : { draft: customers }), 9],
])('learns a read in an earlier state from %s', async (_, page, runs) => {
  let visits = 0;
  const counting: Page = (moment) => {
    if (moment.failures === 0) visits = moment.customers;
    return page(moment);
  };
  expect([kindsIn(await explore(counting)), visits]).toEqual([['valid'], runs]);
});

it('still sees a wrong read in a state that one customer has shown', async () => {
  const page: Page = ({ hasFailed, state }) => (hasFailed && state === undefined ? 500 : { title: 'Shop' });
  expect((await explore(page, 'order: lost-request client>api POST /orders')).verdict).toBe('invalid');
});

it('says what is cached if nothing reads it', async () => {
  const notCompared = () => [{ name: 'cache/order:*', why: 'it expires soon', isCache: true as const }];
  const withCache = (one: RunningSystem): RunningSystem => ({ ...one, state: { ...one.state, notCompared } });
  const unseenWith = async (system: typeof withCache) =>
    (await exploreSimulated(shop, { system, only: [lostAnswer] })).notices.filter((text) =>
      text.includes('nothing reads'),
    );
  expect(await unseenWith(withCache)).toEqual([expect.stringContaining('what is cached in cache/order:*')]);
  expect(await unseenWith((one) => withPage(right)(withCache(one)))).toEqual([]);
  expect(await unseenWith((one) => one)).toEqual([]);
});

it.each([0, 401])('asks about a read that the user has named, if its status is %d', async (status) => {
  const found = await exploreSimulated(shop, { system: withPage(() => status, ['GET /order']), only: [lostAnswer] });
  expect([found.verdict, found.questions?.map(({ name }) => name)]).toEqual(['unknown', ['GET:/order']]);
});

describe('a read that is sent again', () => {
  it('is invalid if it shows an earlier state than the rows, and names the field and both values', async () => {
    const found = await explore(stale);
    expect(kindsIn(found)).toEqual(['invalid', 'stale']);
    expect(found.endings[0]).toMatchObject({
      summary: 'GET /order shows order.state=none instead of done, as in an earlier state',
      with: ['GET:/order order.state=none'],
      without: ['GET:/order order.state=done'],
    });
  });

  it('stays invalid when it is judged again, unless it is accepted or ignored', async () => {
    const found = await explore(stale);
    expect(kindsIn(await judgedAgain(found, ''))).toEqual(['invalid', 'stale']);
    expect(kindsIn(await judgedAgain(found, found.endings[0]?.acceptance ?? ''))).toEqual(['valid', 'stale']);
    expect(kindsIn(await judgedAgain(found, 'ignore: { "GET:/order": a snapshot }'))).toEqual(['valid']);
  });

  it('is invalid if it keeps failing, but not if only its first tries do', async () => {
    const failing =
      (tries: number): Page =>
      (moment) =>
        moment.hasFailed && moment.reads <= tries ? 500 : right(moment);
    expect(kindsIn(await explore(failing(Number.POSITIVE_INFINITY)))).toEqual(['invalid', 'unreadable']);
    expect(kindsIn(await explore(failing(10)))).toEqual(['valid']);
  });

  it('may lag for less than the horizon', async () => {
    expect(kindsIn(await explore((moment) => (moment.reads < 5 ? stale : right)(moment)))).toEqual(['valid']);
  });

  it('is to review if it differs in another way', async () => {
    const found = await explore(({ state, hasFailed }) => ({ state, total: hasFailed ? 2500 : 1250 }));
    expect(kindsIn(found)).toEqual(['unknown', 'review']);
    expect(found.endings[0]?.summary).toBe('GET /order shows total=2500 instead of 1250');
  });

  it('is valid in all trials of a right shop, beside ids as values and as keys', async () => {
    const page: Page = ({ state, customers }) => ({ state, id: customers, lines: { [`k${customers}`]: { sku: 'a' } } });
    expect(kindsIn(await explore(page, 'order: '))).toEqual(['valid']);
  });

  it.each<[string, Page, string, string?]>([
    [
      'a list that grows',
      ({ state, customers }) => ({ state, all: Array(customers).fill('paid') }),
      'all.* of GET /order',
    ],
    ['a status', ({ state, customers }) => (customers % 2 === 0 ? 404 : { state }), 'the response to GET /order'],
    [
      'a session that a restart ends',
      (moment) => (moment.restarts > 0 ? 401 : right(moment)),
      'the response to GET /order',
      'order: kill-callee client>api',
    ],
  ])('leaves out and names %s', async (_, page, name, only) => {
    const found = await exploreSimulated(shop, { system: withPage(page), only: [only ?? lostAnswer], ages: false });
    expect(kindsIn(found), found.summary).toEqual(['valid']);
    expect(found.notCompared).toContainEqual(expect.objectContaining({ name }));
  });

  it('asks about what a trial has changed for all later customers, and blames no trial for it', async () => {
    const simulation = {
      system: withPage(({ state, failures }) => ({ state, failures })),
      only: [lostAnswer],
      ages: false,
    };
    const found = await exploreSimulated(shop, simulation);
    expect([kindsIn(found), found.questions?.map(({ name }) => name)]).toEqual([['unknown'], ['GET:/order.failures']]);
    const rulings = { ...teamRulings, isIgnored: (name: string) => name === 'GET:/order.failures' };
    expect(kindsIn(await exploreSimulated(shop, { ...simulation, rulings }))).toEqual(['valid']);
  });

  it('blames no trial for a count of cached reads, which only reading back moves, and which is flushed late', async () => {
    const system = (simulated: RunningSystem): RunningSystem => {
      const readAt: number[] = [];
      const read = async () => {
        const snapshot = await simulated.state.read();
        const value = readAt.filter((at) => simulated.clock.now() - at > 2.5e9).length;
        const counts = { name: 'counts', kind: 'rows', rows: new Map([['cached', { value }]]) } as const;
        return { ...snapshot, tables: [...snapshot.tables, counts] };
      };
      const page: Page = (moment) => {
        readAt.push(simulated.clock.now());
        return right(moment);
      };
      return withPage(page)({ ...simulated, state: { ...simulated.state, read } });
    };
    const withLateWork: Blueprint = { ...shop, handOver: 'outbox', noise: ['slow relay'] };
    const found = await exploreSimulated(withLateWork, { system, only: ['lost-response'] });
    expect(found.endings.map(({ summary }) => summary)).toEqual([]);
    // A timer may have moved it, so only the user can say that it is bookkeeping.
    expect([found.verdict, found.questions?.map(({ name }) => name)]).toEqual(['unknown', ['counts.value']]);
  });

  it('asks if it is stale for later customers too', async () => {
    const found = await explore((moment) => stale({ ...moment, hasFailed: moment.failures > 0 }));
    expect([found.verdict, found.questions?.map(({ name }) => name)]).toEqual(['unknown', ['GET:/order']]);
  });

  it('does not raise work that has stopped on its path, which the rows explain', async () => {
    const page: Page = ({ state }) => ({ isPaid: state === 'done' });
    const found = await explore(page, 'order: kill-caller api>pay', { ...shop, mistake: 'no recovery' });
    expect(kindsIn(found)).toEqual(['unknown', 'half done']);
  });

  it('does not lower a finding that it does not show', async () => {
    const found = await explore(right, 'order: lost-response api>pay', { ...shop, mistake: 'fresh key' });
    expect(kindsIn(found)).toEqual(['invalid', 'doubled']);
  });

  it('has only the read as its lines, and to accept it leaves the stores to review', async () => {
    const page: Page = (moment) => (moment.state === 'pending' ? 500 : right(moment));
    const found = await explore(page, 'order: kill-caller api>pay', { ...shop, mistake: 'no recovery' });
    expect(found.endings[0]?.with).toEqual(['GET:/order http-status=500']);
    expect(kindsIn(await judgedAgain(found, found.endings[0]?.acceptance ?? ''))).toEqual(['unknown', 'half done']);
  });

  it('leaves an accepted ending accepted', async () => {
    const only = 'order: kill-caller api>pay';
    const stopped = { ...shop, mistake: 'no recovery' } as const;
    const { endings } = await exploreSimulated(stopped, { only: [only], rulings: readRulings('') });
    const found = await explore((moment) => (moment.state === 'pending' ? 500 : right(moment)), only, stopped);
    expect(kindsIn(found)).toEqual(['invalid', 'unreadable']);
    expect(kindsIn(await judgedAgain(found, endings[0]?.acceptance ?? ''))).toEqual(['valid', 'half done']);
  });
});

it('a lane takes over the reads of another copy, whose pages have another build, and still sees a stale one', async () => {
  let kept: Lessons | undefined;
  const lessons = {
    find: async () => kept && { lessons: kept, isSpare: true },
    keep: (learned: Lessons) => {
      kept ??= structuredClone(learned);
    },
  };
  const explore = (build: string, isStale: boolean) => {
    const system = withPage(({ state, hasFailed }) => ({ build, state: isStale && hasFailed ? undefined : state }));
    return exploreSimulated(plainShop, { only: ['lost-response client'], lessons, system });
  };
  const all = [await explore('first', false), await explore('second', false), await explore('third', true)];
  expect(all.map(({ endings }) => endings.length > 0)).toEqual([false, false, true]);
  expect(all.map(({ notices }) => notices.some((text) => text.includes('such as a build id')))).toEqual([
    false,
    true,
    true,
  ]);
});
