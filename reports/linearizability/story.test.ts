import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { history } from '../test-support/history.ts';
import { type Contradiction, type Story, tellStory } from './story.ts';
import { notes, reason, shortReason, steps } from './words.ts';

const nothing: Contradiction = { impossible: 0, core: [], context: [], minimal: true, orders: [] };

/**
 * write(1), write(2), then a read that still returns 1. There are also two writes without a completion, another read
 * and a nemesis.
 */
const staleRead: readonly Operation[] = history(`
  10 0 invoke write 1
  20 0 ok     write 1
  25 nemesis info pause null
  30 1 invoke write 2
  40 1 ok     write 2
  45 3 invoke write 7
  46 4 invoke read null
  47 4 ok     read 2
  50 2 invoke read null
  60 2 ok     read 1
  70 1 invoke write 9
`);
const found: Contradiction = {
  ...nothing,
  impossible: 8,
  core: [3, 8],
  context: [0],
  orders: [{ calls: [0, 3, 6], state: '2' }],
  allowed: [2, 7],
};

describe('the story of a violation', () => {
  it('names the client that the file names, and keeps its order at equal times', () => {
    const operations = history(`
      0  0 invoke write 1
      10 0 ok     write 1
      10 5 invoke read null
      20 5 ok     read null
    `);
    const lastStep = (client: number) => {
      const renumbered = operations.map((one) => (one.process === 5 ? { ...one, client } : one));
      return steps(tellStory({ ...nothing, impossible: 2, core: [0, 2] }, renumbered) as Story).at(-1)?.text;
    };
    expect(lastStep(0)).toBe('by process 0 began after (1) had ended.');
    expect(lastStep(1)).toBe('by process 1 began while (1) was still open.');
  });

  it('contains the contradicting operations, their context, an order, and concurrent writes', () => {
    const story = tellStory(found, staleRead);
    expect(story?.calls.map(({ id, label, role }) => [id, label, role])).toEqual([
      [0, 'write(1)', 'context'],
      [3, 'write(2)', 'core'],
      [5, 'write(7) → ?', 'around'],
      [6, 'read → 2', 'around'],
      [8, 'read → 1', 'impossible'],
    ]);
  });

  it('says what was returned and what was possible', () => {
    const story = tellStory(found, staleRead);
    expect(story && [reason(story), shortReason(story)]).toEqual([
      'returned 1, but only 2 or 7 were possible',
      'only 2 or 7 possible',
    ]);
  });

  it('calls the contradiction minimal only if it needs the impossible operation', () => {
    const notesOf = (core: readonly number[]) => notes(tellStory({ ...found, core }, staleRead) as Story);
    expect(notesOf([3, 6, 8])).toEqual([expect.stringContaining('Without any one of them')]);
    expect(notesOf([3, 6])).toEqual([expect.stringMatching(/contradict each other\.$/)]);
  });

  it('says nothing about other orders if the checker did not calculate what they allow', () => {
    const { allowed: _unknown, ...unsure } = found;
    const story = tellStory(unsure, staleRead);
    expect(story && reason(story)).toBe('returned 1, which no order of the operations allows');
  });

  it('says for each step which of the earlier operations had ended last before it began', () => {
    const story = tellStory(found, staleRead);
    expect(story && steps(story).map(({ call, text, why }) => [call.label, text, why].join(' ').trimEnd())).toEqual([
      'write(1) by process 0 comes first.',
      'write(2) by process 1 began after (1) had ended.',
      'read → 1 by process 2 began after (2) had ended. Impossible: it returned 1, but only 2 or 7 were possible.',
    ]);
  });

  it('treats an operation that begins exactly when another one ends as overlapping', () => {
    const touching = history(`
      10 0 invoke write 1
      20 0 ok     write 1
      20 1 invoke read null
      30 1 ok     read 5
    `);
    const story = tellStory({ ...nothing, impossible: 2, core: [2], context: [0] }, touching);
    expect(story && steps(story)[1]?.text).toContain('while (1) was still open');
  });

  it('counts the operations that it leaves out, up to the end of the impossible one', () => {
    const busy = history(`
      10 0 invoke write 1
      20 0 ok     write 1
      30 1 invoke read null
      31 1 ok     read 1
      32 1 invoke read null
      33 1 ok     read 1
      50 2 invoke read null
      55 3 invoke write 3
      60 2 ok     read 5
      70 1 invoke read null
      71 1 ok     read 1
      90 3 ok     write 3
    `);
    const story = tellStory({ ...nothing, impossible: 6, core: [6], context: [0] }, busy);
    expect(story?.omissions).toEqual([{ afterNs: 20, count: 2 }]);
  });

  it('shows only the last operations of a large contradiction, and says how many there are', () => {
    const lines = Array.from(
      { length: 40 },
      (_, at) => `${10 * at} 0 invoke acquire null\n${10 * at + 5} 0 ok acquire null`,
    );
    const story = tellStory(
      { ...nothing, impossible: 78, core: Array.from({ length: 40 }, (_, at) => 2 * at) },
      history(lines.join('\n')),
    );
    expect(story?.calls.length).toBe(24);
    expect(story?.calls.at(-1)?.role).toBe('impossible');
    expect(story && notes(story)[0]).toBe('40 operations contradict each other; only the last 24 are shown.');
  });

  it('shows only the last operations of a long order, without gaps, and counts the earlier ones', () => {
    const lines = Array.from(
      { length: 12 },
      (_, at) => `${10 * at} 0 invoke write ${at}\n${10 * at + 5} 0 ok write ${at}`,
    );
    const order = Array.from({ length: 11 }, (_, at) => 2 * at);
    // The story also shows operation 0, as context. The order still begins later: with operation 0 it would have a gap,
    // because the next three operations are left out.
    const story = tellStory(
      { ...nothing, impossible: 22, core: [22], context: [0], orders: [{ calls: order, state: '10' }] },
      history(lines.join('\n')),
    );
    expect(story?.orders).toEqual([{ calls: order.slice(-7), earlier: 4, state: '10' }]);
  });

  it('names the key once if all operations have the same one, otherwise in each label', () => {
    const keyed = (key: (position: number) => string) =>
      staleRead.map((one, at) => (one.process === 'nemesis' ? one : { ...one, key: key(at) }));
    const same = tellStory(
      found,
      keyed(() => 'a'),
    );
    expect([same?.key, same?.calls[0]?.label]).toEqual(['a', 'write(1)']);
    const several = tellStory(
      found,
      keyed((at) => (at < 2 ? 'a' : 'b')),
    );
    expect([several?.key, several?.calls[0]?.label]).toEqual([undefined, 'a: write(1)']);
  });

  it('does not exist for an operation that is not in the history', () => {
    expect(tellStory({ ...nothing, impossible: 99 }, staleRead)).toBeUndefined();
  });

  it('says what value a cas found, whether it succeeded or failed', () => {
    const cas = (type: string): readonly Operation[] => history(`10 0 invoke cas [1,2]\n20 0 ${type} cas [1,2]`);
    const storyOf = (type: string) =>
      tellStory({ ...nothing, impossible: 0, core: [0], allowed: [type === 'ok' ? 5 : 1] }, cas(type));
    const [ok, fail] = [storyOf('ok'), storyOf('fail')];
    expect(ok && reason(ok)).toBe('found 1, which nobody wrote before that; only 5 was possible there');
    expect(fail && reason(fail)).toBe('found something other than 1, but only 1 was possible there');
  });

  it('says that nobody wrote a value, unless it was there at the start or a write of it had begun', () => {
    const reading = (value: unknown, more = '', initial?: unknown) => {
      const operations = history(
        `10 0 invoke write 5\n20 0 ok write 5\n${more}\n30 1 invoke read null\n40 1 ok read ${JSON.stringify(value)}`,
      );
      const impossible = operations.findIndex(({ f }) => f === 'read');
      const story = tellStory({ ...nothing, impossible, core: [impossible], allowed: [5] }, operations, { initial });
      return story && reason(story);
    };
    expect(reading(6)).toBe('returned 6, which nobody wrote before that; only 5 was possible');
    expect(reading(6, '25 2 invoke write 6')).toBe('returned 6, but only 5 was possible');
    expect(reading(6, '', 6)).toBe('returned 6, but only 5 was possible');
    expect(reading('5')).toBe('returned the string "5", but only the number 5 was possible');
  });

  it('names the operations that contradict each other by the numbers of their steps', () => {
    const story = tellStory(found, staleRead);
    expect(story && notes(story)).toEqual([
      '(2) and (3) contradict each other. Without either of them, the other one is possible.',
    ]);
  });

  it('knows that operations of one client follow each other, even at equal times', () => {
    const operations = history('10 0 invoke write 1\n10 0 ok write 1\n10 0 invoke read null\n10 0 ok read 2');
    const story = tellStory({ ...nothing, impossible: 2, core: [0, 2] }, operations);
    expect(story && steps(story)[1]?.text).toBe('by process 0 began after (1) had ended.');
  });
});
