import { describe, expect, it } from 'vitest';
import type { PlayedSchedule } from '../../core/evidence/exploration.ts';
import { painter } from '../text/colour.ts';
import { scheduleFigure, scheduleLines } from './schedule.ts';

type Row = PlayedSchedule['rows'][number];

const row = (actor: Row['actor'], is: Row['is'], text: string): Row => ({ actor, is, text });
const reads = (actor: Row['actor'], table: string, length: number): readonly Row[] =>
  Array.from({ length }, (_, at) => row(actor, 'read', `SELECT ${table}${at}`));

/** Each actor first reads so many tables. */
const storyWith = (length: number): PlayedSchedule => ({
  actors: ['ann', 'bob'],
  rows: [
    ...reads(0, 'a', length),
    row(0, 'wait', 'is held'),
    ...reads(1, 'b', length),
    row(1, 'write', 'INSERT of bob'),
    row(1, 'told', '201 for bob'),
    row(0, 'write', 'INSERT of ann'),
    row(0, 'told', '201 for ann'),
  ],
});

const linesOf = (schedule: PlayedSchedule, isWhole = false) => scheduleLines(schedule, painter(false), isWhole);
const cellsOf = (lines: readonly string[]) => lines.map((line) => line.split('│').map((cell) => cell.trim()));

const hostile = '<img src=x onerror="alert(1)">\u001b[2J\n\u202e';
const hostileStory: PlayedSchedule = {
  actors: [hostile, hostile],
  rows: [row(0, 'read', hostile), row(1, 'told', hostile)],
};

describe('the story of a race in text', () => {
  it('has a column for each actor', () => {
    expect(cellsOf(linesOf(storyWith(1)))).toEqual([
      ['ann', 'bob'],
      ['SELECT a0', ''],
      ['is held', ''],
      ['', 'SELECT b0'],
      ['', 'INSERT of bob'],
      ['', '201 for bob'],
      ['INSERT of ann', ''],
      ['201 for ann', ''],
    ]);
  });

  it('wraps a long request within its column', () => {
    const text = `COMMIT(${'INSERT orders, '.repeat(3)}INSERT lines)`;
    const lines = linesOf({ actors: ['ann', 'bob'], rows: [row(0, 'write', text)] });
    expect(new Set(lines.map((line) => line.indexOf('│'))).size).toBe(1);
    expect(
      cellsOf(lines.slice(1))
        .map(([left]) => left)
        .join(' '),
    ).toBe(text);
  });

  it('folds what is far from the hold, and counts it for the right actor', () => {
    const cells = cellsOf(linesOf(storyWith(100))).slice(1);
    expect(cells.length).toBeLessThanOrEqual(20);
    const kept = ['SELECT a99', 'is held', 'SELECT b0', 'INSERT of bob', '201 for bob', 'INSERT of ann', '201 for ann'];
    expect(cells.flat().filter((cell) => kept.includes(cell))).toEqual(kept);
    const countOf = (cell = ''): number => Number(/^… (\d+) requests$/.exec(cell)?.[1] ?? cell !== '');
    expect([0, 1].map((side) => cells.reduce((sum, both) => sum + countOf(both[side]), 0))).toEqual([103, 102]);
  });

  it('is whole if that is asked for', () => {
    expect(linesOf(storyWith(100), true)).toHaveLength(206);
  });

  it('shows control characters as escapes', () => {
    const text = linesOf(hostileStory).join('');
    expect(text).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    expect(text.split('\\u001b')).toHaveLength(5);
  });
});

describe('the story of a race in HTML', () => {
  it('has a column for each actor', () => {
    const page = String(scheduleFigure(storyWith(1)));
    expect(page).toContain('<th scope="col">ann</th><th scope="col">bob</th>');
    expect(page).toContain(
      '<tr><td class="wait">is held</td><td></td></tr><tr><td></td><td class="read">SELECT b0</td>',
    );
    expect(page).not.toContain('<details>');
  });

  it('is folded if it is long, with the whole one beneath', () => {
    const [short = '', whole = ''] = String(scheduleFigure(storyWith(100))).split('<details>');
    expect(short).toContain('class="fold"');
    expect(short).not.toContain('SELECT a50');
    expect(whole.match(/<td class/g)).toHaveLength(205);
  });

  it('keeps markup as text', () => {
    const page = String(scheduleFigure(hostileStory));
    expect(page).not.toMatch(/<img|\p{Cf}/u);
    expect(page.split('&lt;img')).toHaveLength(5);
  });
});
