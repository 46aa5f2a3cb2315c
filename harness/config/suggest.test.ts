import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { editDistance, suggest } from './suggest.ts';

describe('suggestions', () => {
  it.each([
    ['', '', 0],
    ['abc', '', 3],
    ['kitten', 'sitting', 3],
    ['time', 'tmie', 1],
    ['seed', 'seeds', 1],
  ])('count %j → %j as %d edits', (from, to, distance) => {
    expect(editDistance(from, to)).toBe(distance);
  });

  it('measure the same distance in both directions, and 0 only for equal words', async () => {
    await fc.assert(
      fc.property(fc.string({ maxLength: 8 }), fc.string({ maxLength: 8 }), (a, b) => {
        expect(editDistance(a, b)).toBe(editDistance(b, a));
        expect(editDistance(a, b) === 0).toBe(a === b);
      }),
    );
  });

  it('name the most similar candidate', () => {
    expect(suggest('tmie', ['time', 'name', 'rate'])).toBe('time');
    expect(suggest('pause-leder', ['pause', 'pause-leader', 'none'])).toBe('pause-leader');
  });

  it('are left out if no candidate is similar', () => {
    expect(suggest('frobnicate', ['time', 'name', 'rate'])).toBeUndefined();
    expect(suggest('x', [])).toBeUndefined();
  });
});
