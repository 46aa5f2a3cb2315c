import { expect, it } from 'vitest';
import { leftOutByName } from '../../../plan/index.ts';
import { type IsChosen, questionsOnUntested } from './untested.ts';

const read = { from: 'api', to: 'db', name: 'INSERT orders', view: {} };
const dark = { from: 'api', to: 'ledger' };
const pays = { ...read, to: 'pay.example' };
const all = ['webhooks:pay.example', 'requests:api>ledger', 'statements:shop', 'geo.example'];

interface Given {
  readonly seams?: readonly object[];
  readonly tables?: readonly string[];
  readonly outside?: readonly object[];
  readonly ignored?: readonly string[];
  readonly only?: readonly string[];
  readonly skip?: readonly string[];
}

async function asked({
  seams = [read, dark, dark, pays],
  tables = ['shop/orders', 'shop/payments'],
  outside = [{ from: 'api-1', to: 'geo.example' }],
  ignored = [],
  only = [],
  skip = [],
}: Given): Promise<readonly string[]> {
  const journeys = [{ name: 'order', seams, unsteady: [], states: [tables.map((table) => ({ table }))] }];
  const system = {
    state: { sqlite: { names: () => ['shop', 'cache'] } },
    awaitedWebhooks: [{ standIn: 'pay.example' }],
    calledOutside: async () => outside,
  };
  const rulings = { isIgnored: (name: string) => ignored.includes(name) };
  const seen = { journeys, instance: { system, roleOf: () => 'api' }, rulings };
  const isChosen: IsChosen = (trial) => leftOutByName(trial, { only, skip }) === undefined;
  return (await questionsOnUntested(seen as never, isChosen)).map(({ name }) => name);
}

it('asks once about each thing that gets no faults, and asks an ordinary system nothing', async () => {
  expect(await asked({})).toEqual(all);
  expect(await asked({ seams: [read], tables: ['orders'], outside: [] })).toEqual([]);
});

it('does not ask what the accept file has settled', async () => {
  expect(await asked({ ignored: all })).toEqual([]);
  expect(await asked({ ignored: ['ledger'] })).not.toContain('requests:api>ledger');
});

it.each<[Given, readonly string[]]>([
  [{ only: ['lost-response api>pay.example'] }, []],
  [{ only: ['api>ledger turn'] }, []],
  [{ only: ['api>ledger'] }, ['requests:api>ledger']],
  [{ only: ['duplicate'] }, ['webhooks:pay.example']],
  [{ only: ['order:'] }, all],
  [{ skip: ['kill'] }, all],
  [{ skip: ['kill', 'lost-request'] }, ['webhooks:pay.example', 'geo.example']],
  [{ skip: ['api>ledger', 'pay.example', 'geo.example'] }, ['statements:shop']],
])('asks only about the faults that %j leaves in', async (flags, names) => expect(await asked(flags)).toEqual(names));
