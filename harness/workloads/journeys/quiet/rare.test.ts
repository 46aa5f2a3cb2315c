import { expect, it } from 'vitest';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { sortRare } from './rare.ts';

const write = { name: 'UPDATE stock', effect: 'applied' };
const read = { name: 'SELECT letters', effect: 'none' };
const own = { name: 'POST /send', effect: 'applied', journeys: ['q1'] };

it.each([
  ['a write that still recurs', { 1: write, 5: write }, [write.name], 0],
  ['a write that came once', { 5: write }, [], 5],
  ['a write that came twice, and then no more', { 1: write, 2: write }, [], 2],
  ['a write that recurred only before the work of a journey ended', { 1: write, 5: write, 6: own }, [], 6],
  ['a read that leads to nothing', { 5: read }, [read.name], 0],
  ['a read that leads to a write', { 5: read, 5.1: write }, [], 5.1],
])('after 8 s, %s', (_, sent, background, workAtS) => {
  const records = Object.entries(sent).map(([atS, record]) => ({ ...record, endedAt: Number(atS) * 1e9 }));
  const sorted = sortRare(records as TrafficRecord[], ({ name = '' }) => name, 8e9);
  expect([sorted.background.map(({ name }) => name), sorted.workAt / 1e9]).toEqual([background, workAtS]);
});
