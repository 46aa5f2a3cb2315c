import { describe, expect, it } from 'vitest';
import { history } from '../test-support/history.ts';
import { tellStory } from './story.ts';
import { reason } from './words.ts';

/** Why a list that was read at the end is impossible. */
function reasonFor(calls: string, read: string, initial?: unknown): string | undefined {
  const lines = calls.split(';').map((line, position) => `${position * 10} 0 ${line.trim()}`);
  const operations = history([...lines, `900 1 invoke read null`, `910 1 ok read ${read}`].join('\n'));
  const found = { impossible: lines.length, core: [], context: [], minimal: true, orders: [] };
  const story = tellStory(found, operations, { initial });
  return story && reason(story);
}

describe('the reason why a list is impossible names', () => {
  it.each([
    [
      'an element that nobody added',
      'invoke add 1; ok add 1',
      '[1,7]',
      'returned [1,7] with 7, which nobody added before that',
    ],
    [
      'an element whose addition failed',
      'invoke add 1; fail add 1',
      '[1]',
      'returned [1] with 1, although add(1) had failed',
    ],
    [
      'an element of another type',
      'invoke add 1; ok add 1',
      '["1"]',
      'returned ["1"] with the string "1", but only 1 was added',
    ],
    [
      'a missing element',
      'invoke add 1; ok add 1',
      '[]',
      'returned [] without 1, although add(1) had ended before it began',
    ],
    [
      'a missing element of a log',
      'invoke append "a"; ok append null; invoke append "b"; ok append null',
      '["b"]',
      'returned ["b"] without "a", although append("a") had ended before it began',
    ],
    [
      'elements of a log in the wrong order',
      'invoke append 1; ok append 1; invoke append 2; ok append 2',
      '[2,1]',
      'returned [2,1] with 2 before 1, although append(1) had ended before append(2) began',
    ],
  ])('%s', (_, calls, read, expected) => {
    expect(reasonFor(calls, read)).toBe(expected);
  });

  it.each([
    ['a register that holds a list', 'invoke write [1]; ok write [1]', '[7]', undefined],
    ['an element of the initial state', 'invoke add 1; ok add 1', '[1,7]', [7]],
    ['an element that may have been removed', 'invoke add 1; ok add 1; invoke remove 1; ok remove 1', '[]', undefined],
    ['an addition without a known outcome', 'invoke add 1; info add 1', '[]', undefined],
  ])('nothing because of %s', (_, calls, read, initial) => {
    expect(reasonFor(calls, read, initial)).toContain('which no order of the operations allows');
  });
});
