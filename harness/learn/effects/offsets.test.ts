import { expect, it } from 'vitest';
import { dayMs, hourMs, minuteMs, typedTime } from '../../system/stores/times.ts';
import { changesBetween } from './changes.ts';

/** Not on a quarter of an hour, and not before the harness has started. */
const start = (Math.ceil(Date.now() / (15 * minuteMs)) * 15 + 1) * minuteMs + 123;
const iso = (afterMs: number): string => new Date(start + afterMs).toISOString();
const zoned = (afterMs: number): string => typedTime(iso(afterMs));
const zoneless = (afterMs: number): string => typedTime(iso(afterMs).slice(0, -1));
const seconds = (afterMs: number): number => Math.floor((start + afterMs) / 1000);

/** The trial begins `laterMs` after `start`, and is looked at after `lastsMs`. */
function cellOf(was: unknown, is: unknown, { laterMs = 0, lastsMs = 1000 } = {}): string | undefined {
  const snapshotOf = (ends: unknown, atMs: number) => ({
    tables: [{ name: 'plans', kind: 'rows' as const, rows: new Map([['1', { ends }]]) }],
    unread: [],
    atMs,
  });
  const from = start + laterMs;
  return changesBetween(snapshotOf(was, from), snapshotOf(is, from + lastsMs))[0]?.cells.get('ends');
}

it.each<[string, unknown, unknown, string | undefined]>([
  ['now', null, zoned(500), '*'],
  ['the present period of 30 s', -1, Math.floor(start / 30_000), '*'],
  ['a period that follows the clock', Math.floor(start / 30_000) - 7, Math.floor(start / 30_000), undefined],
  ['a number near the present period', Math.floor(start / 30_000), Math.floor(start / 30_000) - 3, '-3'],
  ['the past', null, zoned(-40 * dayMs), '*'],
  ['half an hour', null, zoned(30 * minuteMs), '*'],
  ['an hour, by a slow clock', null, zoned(hourMs - 5000), '+1h'],
  ['an hour, late in the trial', null, zoned(hourMs + 4 * minuteMs), '+1h'],
  ['a month', null, zoned(31 * dayMs), '+30d'],
  ['two months, in text', null, iso(59 * dayMs), '+60d'],
  ['a year, in seconds', null, seconds(366 * dayMs), '+365d'],
  ['a week, in milliseconds', null, start + 7 * dayMs, '+7d'],
  ['now in Auckland', null, zoneless(13 * hourMs), '*'],
  ['a week in Auckland', null, zoneless(7 * dayMs + 13 * hourMs), '+7d'],
  ['a week in Honolulu', null, zoneless(7 * dayMs - 10 * hourMs), '+7d'],
  ['never', null, typedTime('9999-12-31'), '*'],
  ['an extension', zoned(100 * dayMs), zoned(128 * dayMs), '+30d'],
  ['two extensions', zoned(100 * dayMs), zoned(161 * dayMs), '+60d'],
  ['an extension over a change of the clocks', zoned(dayMs), zoned(2 * dayMs - hourMs), '+1d'],
  ['an extension after many others, in seconds', seconds(900 * dayMs), seconds(930 * dayMs), '+30d'],
  ['a short extension', zoned(hourMs), zoned(hourMs + 10 * minuteMs), '+10m'],
  ['a renewal of what has lapsed', zoned(-3 * dayMs), zoned(7 * dayMs), '+7d'],
  ['a cancellation', zoned(7 * dayMs + 4321), zoned(0), '*'],
  ['a touch', zoned(-5000), zoned(0), undefined],
  ['a touch, in text', iso(-5000), iso(0), '*'],
  ['a sliding expiry', seconds(7 * dayMs - 2000), seconds(7 * dayMs), undefined],
])('%s has one offset, early and late in a trial', (_, was, is, cell) => {
  expect([1000, 5 * minuteMs].map((lastsMs) => cellOf(was, is, { lastsMs }))).toEqual([cell, cell]);
});

it('a booked hour has the same offset in all trials', () => {
  const booked = zoned(10 * hourMs - minuteMs - 123);
  const cells = [0, 20, 40, 60].map((minutes) => cellOf(null, booked, { laterMs: minutes * minuteMs }));
  expect(new Set(cells).size).toBe(1);
});
