import { expect, it, vi } from 'vitest';
import { allRows, differingRows, type Page, PagedRows, recentRows, rowsThatMayHave } from './pages.ts';
import type { Table } from './state.ts';

const padding = 'é'.repeat(100);
const pageOf = (number: number, rows: readonly string[]): Page => ({
  number,
  size: rows.length,
  content: JSON.stringify(rows.map((row) => `<${row}=${padding}`)),
});
const tableOf = (rows: PagedRows): Table => ({ name: 'stock', kind: 'rows', rows });

/** 20,000 rows, which are too many for memory. `shift` moves some of each page to the next. */
async function seeded(shift = 0) {
  const rowsOf = vi.fn(
    (texts: readonly string[]) =>
      new Map(texts.map((text) => text.slice(1).split('=')).map(([id = '', n]) => [id, { n }])),
  );
  const byPage = Map.groupBy(Array(20_000).keys(), (id) => Math.floor((id + shift) / 100));
  const pages = [...byPage].map(([number, ids]) =>
    pageOf(
      number,
      ids.map((id) => `${id}=seeded`),
    ),
  );
  const rows = await PagedRows.of({ rowsOf, hintOf: (key) => `<${key}=` }, pages);
  return { rows, parsed: () => rowsOf.mock.calls.flat(2).length };
}

it('parses only the rows that differ or are asked for', async () => {
  const { rows, parsed } = await seeded();
  const kept = Array.from({ length: 98 }, (_, at) => `${at + 102}=seeded`);
  const later = rows.with([1], [pageOf(1, kept), pageOf(500, ['101=moved', 'new=added'])]);
  expect(differingRows(tableOf(rows), tableOf(later)).map((side) => Object.fromEntries(side))).toEqual([
    { 100: { n: 'seeded' }, 101: { n: 'seeded' } },
    { 101: { n: 'moved' }, new: { n: 'added' } },
  ]);
  expect(['100', '101', '19999', 'none'].map((key) => later.get(key)?.['n'])).toEqual([
    undefined,
    'moved',
    'seeded',
    undefined,
  ]);
  expect(rows.get('100')).toEqual({ n: 'seeded' });
  expect([...rowsThatMayHave(tableOf(later), 'added')]).toEqual([{ n: 'added' }]);
  expect(parsed()).toBe(8);
  expect(recentRows(tableOf(later)).size).toBe(100);
});

it('has no rows on a page that has become empty', async () => {
  const later = (await seeded()).rows.with([0, 7], []);
  expect([later.size, allRows(tableOf(later)).size, later.get('700')]).toEqual([19_800, 19_800, undefined]);
});

it('compares two copies whose rows lie on other pages', async () => {
  const [first, second] = [await seeded(), await seeded(30)];
  const later = second.rows.with([], [pageOf(900, ['new=added'])]);
  expect(differingRows(tableOf(first.rows), tableOf(later)).map((side) => [...side.keys()])).toEqual([[], ['new']]);
});
