/** How fault-free runs teach the masks to read a number. */
import { describe, expect, it } from 'vitest';
import { type Change, lineOf } from '../../../checkers/effects/index.ts';
import type { Row, Snapshot } from '../../system/stores/state.ts';
import { dayMs, minuteMs } from '../../system/stores/times.ts';
import { changesBetween } from './changes.ts';
import { Masks } from './masks.ts';

type Tables = Readonly<Record<string, Readonly<Record<string, Row>>>>;

/** Seven seconds after a whole minute. */
const startMs = Math.ceil(Date.now() / minuteMs) * minuteMs + 7000;
const runMs = 2000;

/** Runs follow each other without a pause. */
function changesOfRun(run: number, before: Tables, after: Tables): readonly Change[] {
  const snapshotOf = (tables: Tables, atMs: number): Snapshot => ({
    tables: Object.entries(tables).map(([name, rows]) => ({ name, kind: 'rows', rows: new Map(Object.entries(rows)) })),
    unread: [],
    atMs,
  });
  return changesBetween(snapshotOf(before, startMs + run * runMs), snapshotOf(after, startMs + (run + 1) * runMs));
}

function learned(usual: (run: number) => readonly Change[], named = ''): (changes: readonly Change[]) => string[] {
  const masks = new Masks(
    () => false,
    false,
    (name) => name === named,
  );
  masks.learn([0, 1, 2].map(usual));
  return (changes) => masks.effectsOf(changes).map(lineOf);
}

describe('a number that looks like seconds since 1970', () => {
  const moved = (run: number, was: number, is: number): readonly Change[] =>
    changesOfRun(run, { users: { ann: { n: was } } }, { users: { ann: { n: is } } });
  const added = (run: number, n: number): readonly Change[] => changesOfRun(run, {}, { users: { [run]: { n } } });
  const inDays = (days: number): number => (startMs + days * dayMs) / 1000;

  it.each([
    [-12, -10, '-20'],
    [12, 10, '+20'],
  ])('%i days from now is a quantity if each run moves it by %i', (days, step, twice) => {
    const at = (steps: number): number => inDays(days) + steps * step;
    const linesOf = learned((run) => moved(run, at(run), at(run + 1)));
    expect(linesOf(moved(3, at(3), at(5)))).toEqual([`users changed n=${twice}`]);
  });

  it('is a quantity if each run leaves the same one in a new row', () => {
    const linesOf = learned((run) => added(run, inDays(-12)));
    expect(linesOf(added(3, inDays(-12) - 10))).toEqual([`users n=${inDays(-12) - 10}`]);
  });

  it('is a time if its equal steps are those of the clock', () => {
    const linesOf = learned((run) => moved(run, inDays(7) + 2 * run, inDays(7) + 2 * run + 2));
    expect(linesOf(moved(5, inDays(7) + 6, inDays(7) + 12))).toEqual([]);
  });

  it('is a time if each run adds a month', () => {
    const linesOf = learned((run) => moved(run, inDays(30 + 30 * run), inDays(60 + 30 * run)));
    expect(linesOf(moved(3, inDays(120), inDays(151)))).toEqual(['users changed n=+30d']);
  });

  it.each([
    ['the start of a service', startMs / 1000 - 20, 45],
    ['a whole minute', inDays(-1) - 7, 60],
  ])('is a time if it is %s, although all runs have the same', (_, seconds, later) => {
    const linesOf = learned((run) => added(run, seconds));
    expect(linesOf(added(30, seconds + later))).toEqual(['users n=*']);
  });
});

describe('a number that equals a value of a new row', () => {
  const moved = (was: number, is: number, ids: readonly number[]): readonly Change[] => {
    const rows = Object.fromEntries(ids.map((id) => [id, { id }]));
    return changesOfRun(0, { stream: { all: { n: was } } }, { stream: { all: { n: is } }, events: rows });
  };
  const twoEvents = (run: number): readonly Change[] => moved(2 * run, 2 * run + 2, [2 * run + 1, 2 * run + 2]);

  it.each([
    ['a gap', 9, [7, 9], '+2'],
    ['a lost update', 8, [8, 9], '+1'],
    ['a step too many', 9, [7, 8], '+3'],
  ])('counts the new rows that it has passed: %s', (_, is, ids, cell) => {
    expect(learned(twoEvents)(moved(6, is, ids))[0]).toBe(`stream changed n=${cell}`);
  });

  it('follows keys that share their sequence with another table', () => {
    const withKey = (was: number, id: number): readonly Change[] =>
      changesOfRun(
        0,
        { stream: { all: { n: was } } },
        { stream: { all: { n: id } }, events: { [`["${id}"]`]: { id } } },
      );
    expect(learned((run) => withKey(2 * run, 2 * run + 2))(withKey(6, 10))[0]).toBe('stream changed n=+2');
  });

  it('keeps its gaps if the accept file speaks of it', () => {
    expect(learned(twoEvents, 'stream.n')(moved(6, 9, [7, 9]))[0]).toBe('stream changed n=+3');
  });

  it('is a quantity if it moves by more than one for each row, as a balance with a ledger does', () => {
    const linesOf = learned((run) => moved(10 * run, 10 * run + 10, [10 * run + 10]));
    expect(linesOf(moved(30, 50, [50]))[0]).toBe('stream changed n=+20');
  });

  it('is a quantity if that was so in only some runs', () => {
    const linesOf = learned((run) => moved(run, run + 1, [2]));
    expect(linesOf(moved(3, 5, [5]))[0]).toBe('stream changed n=+2');
  });
});
