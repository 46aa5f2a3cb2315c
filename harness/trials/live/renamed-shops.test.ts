/** Names only give guesses, and every guess is printed. */

import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { wordLists } from '../../../checkers/effects/policy/names.ts';
import { breaksPromise, questionsOf } from '../../../core/evidence/exploration.ts';
import { deep } from '../../../tests/test-support/cases.ts';
import type { RunningSystem } from '../../learn/instance/running-system.ts';
import { allRows } from '../../system/index.ts';
import { type Mistake, mistakes, plainShop, shopsWith } from './test-support/blueprints.ts';
import { type Explored, exploreSimulated, teamRulings } from './test-support/index.ts';

const harmful = (Object.keys(mistakes) as Mistake[]).filter((one) =>
  mistakes[one].endsAs.some((kind) => breaksPromise({ kind })),
);
const shops = fc.constantFrom(...harmful).chain(shopsWith);

/** Some of each suggest a query, bookkeeping or a code, and some only begin like such a word. */
const names = fc.record({
  route: fc.constantFrom('/taxi/charges', '/tax/charges', '/checkout', '/payment_intents'),
  invoices: fc.constantFrom('bills', 'catalog', 'invoice_log'),
  left: fc.constantFrom('remaining', 'level', 'version'),
});

const renaming =
  (newNames: Readonly<Record<string, string>>) =>
  (simulated: RunningSystem): RunningSystem => {
    const nameOf = (name: string): string => newNames[name] ?? name;
    const renamed = (row: object) =>
      Object.fromEntries(Object.entries(row).map(([column, value]) => [nameOf(column), value]));
    const read: RunningSystem['state']['read'] = async () => {
      const snapshot = await simulated.state.read();
      const tables = snapshot.tables.map((table) => ({
        ...table,
        name: nameOf(table.name),
        rows: new Map([...allRows(table)].map(([key, row]) => [key, renamed(row)])),
      }));
      return { ...snapshot, tables };
    };
    return { ...simulated, state: { ...simulated.state, read } };
  };

/** With the harm that an excuse has turned into a review. */
const harmsIn = ({ endings }: Explored): readonly string[] =>
  [...new Set(endings.flatMap((one) => (breaksPromise(one) ? one.kind : (one.excuses?.[0]?.kind ?? []))))].sort();

const sureHarmsIn = ({ endings }: Explored): string[] => endings.filter(breaksPromise).map(({ kind }) => kind);

it('renaming a route, a table or a column changes no harm, except by an excuse or until a question is answered', async () => {
  const everAsked = new Set<string>();
  const keepsItsHarm = fc.property(shops, names, async (shop, { route, ...others }) => {
    const only = ['lost-re', 'error'];
    const exploreRenamed = (named: readonly string[]): Promise<Explored> => {
      const rulings = { ...teamRulings, isNamed: (name: string) => named.includes(name) };
      return exploreSimulated({ ...shop, route }, { only, rulings, system: renaming(others) });
    };
    const before = await exploreSimulated(shop, { only });
    const after = await exploreRenamed([]);
    const asked = questionsOf(after).flatMap(({ name }) => (/invoice_log|version/.test(name) ? name : []));
    for (const name of asked) everAsked.add(name);
    if (before.verdict !== 'valid') expect(after.verdict, after.summary).not.toBe('valid');
    const answered = asked.length === 0 ? after : await exploreRenamed(asked);
    // Among several breaches that are all in doubt, the roles choose which one names the review.
    expect(harmsIn(answered)).toEqual(expect.arrayContaining(sureHarmsIn(before)));
    expect(harmsIn(before)).toEqual(expect.arrayContaining(sureHarmsIn(answered)));
  });
  const plain = { route: '/checkout', invoices: 'bills', left: 'level' } as const;
  await fc.assert(keepsItsHarm, {
    // The examples count as runs.
    numRuns: deep ? 204 : 14,
    examples: [
      [
        { ...plainShop, handOver: 'saga', mistake: 'error means declined' },
        { ...plain, route: '/tax/charges' },
      ],
      [
        { ...plainShop, effect: 'invoice', mistake: 'fresh key' },
        { ...plain, invoices: 'invoice_log' },
      ],
      [
        { ...plainShop, mistake: 'blind retry' },
        { ...plain, left: 'version' },
      ],
      [
        { ...plainShop, handOver: 'saga', mistake: 'blind retry' },
        { ...plain, left: 'version' },
      ],
      [
        { ...plainShop, handOver: 'saga', habits: ['random deposit'], mistake: 'error means declined' },
        { ...plain, route: '/payment_intents' },
      ],
    ],
  });
  expect([...everAsked]).toEqual(expect.arrayContaining(['invoice_log', 'stock.version']));
});

/** `charges?` gives `charges`, and `licen[cs]es?` gives `licences`. */
const examplesOf = (words: string): readonly string[] =>
  words.split(/\s+/).map((word) =>
    word
      .replace(/\[(.)\w*\]/, '$1')
      .replace(/\\w\+/, 'e')
      .replace(/\\w|\W/g, ''),
  );

it.each(Object.entries(wordLists))('no table named after the list "%s" makes a mistake valid', async (_, words) => {
  const cases = [
    ['order on the page of thanks', 'leave client>api GET /thanks', 'orders'],
    ['team without an owner', 'lost-request api>db INSERT members', 'members'],
  ] as const;
  const staysFound = fc.property(fc.constantFrom(...examplesOf(words)), async (word) => {
    for (const [name, trial, table] of cases) {
      const options = { only: [trial], system: renaming({ [table]: `coaching_${word}` }) };
      const shop = { ...plainShop, race: { name, isRepaired: false } };
      const { verdict, summary, endings } = await exploreSimulated(shop, options);
      expect(verdict, summary).not.toBe('valid');
      expect([summary, ...endings.map((one) => one.summary)].join()).toContain(`coaching_${word}`);
    }
  });
  await fc.assert(staysFound, { numRuns: deep ? 10 : 1 });
});
