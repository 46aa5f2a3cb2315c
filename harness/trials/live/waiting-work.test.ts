/** Work that no worker takes within the horizon. All times are those of a default run. */
import { expect, it } from 'vitest';
import { questionsOf } from '../../../core/evidence/exploration.ts';
import { defaults } from '../../config/index.ts';
import { allRows } from '../../system/index.ts';
import { type Blueprint, plainShop } from './test-support/blueprints.ts';
import { exploreSimulated, madeIn, type Simulation, teamRulings } from './test-support/index.ts';
import { simulatedLoad } from './test-support/load.ts';

const { horizonMs, timersMs } = defaults;
const relaying: Blueprint = { ...plainShop, horizonMs, handOver: 'outbox', mistake: 'fresh key' };

const inMinutes = (minutes: number): string => new Date(Date.now() + 60_000 * minutes).toISOString();

const run = (relayMs: number, more: Simulation = {}) =>
  exploreSimulated({ ...relaying, relayMs }, { timersMs, load: simulatedLoad({ groupSize: 6, seed: 1 }), ...more });

it('is not valid if the relay of an outbox never runs', async () => {
  const explored = await run(3_600_000);
  expect([explored.verdict, questionsOf(explored).map(({ name }) => name)]).toEqual(['unknown', ['work:outbox']]);
});

it('stops before its first fault if that relay comes after the horizon', async () => {
  const explored = await run(60_000);
  expect([explored.verdict, madeIn(explored)]).toEqual(['unknown', []]);
  expect(explored.summary).toContain('a job takes the rows of outbox only after the horizon of 25');
  expect(questionsOf(explored).map(({ name }) => name)).toEqual(['work:outbox']);
});

it.each([
  ['a pending job', { status: 'pending' }, ['work:mail_jobs']],
  ['one that expires', { status: 'pending', expires_at: inMinutes(30) }, ['work:mail_jobs']],
  ['a reminder', { status: 'pending', run_at: inMinutes(30) }, []],
  ['a finished job', { status: 'sent' }, []],
])('with %s for each order, it asks as it should', async (_, job, expected) => {
  const system: Simulation['system'] = (simulated) => {
    async function read() {
      const { tables, ...rest } = await simulated.state.read();
      const orders = tables.flatMap((table) => (table.name === 'orders' ? [...allRows(table)] : []));
      const rows = new Map(orders.map(([key, { order }]) => [key, { order, ...job }]));
      return { ...rest, tables: [...tables, { name: 'mail_jobs', kind: 'rows', rows } as const] };
    }
    return { ...simulated, state: { ...simulated.state, read } };
  };
  const explored = await exploreSimulated(plainShop, { system, skip: ['>db', 'race', 'client>'] });
  expect(questionsOf(explored).flatMap(({ name }) => (name.startsWith('work:') ? name : []))).toEqual(expected);
});

it('finds its bug with the horizon that it advises', async () => {
  const shop = { ...relaying, relayMs: 60_000, horizonMs: 70_000 };
  const { verdict, summary } = await exploreSimulated(shop, { only: ['>pay.example'] });
  expect(verdict, summary).toBe('invalid');
});

it('neither asks nor waits once the team has said that no worker should come', async () => {
  const isIgnored = (name: string): boolean => name === 'work:outbox' || teamRulings.isIgnored(name);
  const notes: string[] = [];
  const { verdict, summary } = await run(3_600_000, {
    rulings: { ...teamRulings, isIgnored },
    onNote: (text) => notes.push(text),
  });
  expect([verdict, notes.filter((text) => text.includes('outbox'))], summary).toEqual(['valid', []]);
});
