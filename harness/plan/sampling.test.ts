import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { sample, sampleGroupsIn } from './sampling.ts';
import type { SeenSeam } from './seams.ts';

function tried(ends: readonly (string | undefined)[]) {
  const made: number[] = [];
  for (;;) {
    const { due, alike } = sample(
      [...ends.keys()],
      (at) => made.includes(at),
      (at) => ends[at],
    );
    if (due === undefined) return { made, left: alike };
    made.push(due);
  }
}

describe('a sample', () => {
  it('of a group that ends alike is its ends, and one in 13', () => {
    expect(tried(Array(10).fill('a')).made).toEqual([0, 9]);
    expect(tried(Array(27).fill('a')).made).toEqual([0, 26, 13]);
  });

  it('leaves out only trials between two that it made, and that end alike', async () => {
    const ends = fc.array(fc.constantFrom('a', 'a', 'a', 'b', undefined), { maxLength: 40 });
    const holds = fc.property(ends, (all) => {
      const { made, left } = tried(all);
      expect([...made, ...left].sort((a, b) => a - b)).toEqual([...all.keys()]);
      for (const at of left) {
        const [before, after] = [
          Math.max(...made.filter((one) => one < at)),
          Math.min(...made.filter((one) => one > at)),
        ];
        expect([all[before], typeof all[before]]).toEqual([all[after], 'string']);
      }
    });
    await fc.assert(holds);
  });
});

const groupsOf = (seams: readonly SeenSeam[], name = 'lost-request') => {
  const groupOf = sampleGroupsIn(seams);
  return seams.map((seam) => groupOf(seam, { name }));
};

it('the next step makes early only the reads of the role that it calls', () => {
  const seams = (
    [
      ['client', 'api', 'applied'],
      ['api', 'db', 'applied'],
      ['client', 'api', 'none'],
      ['worker', 'db', 'none'],
      ['api', 'db', 'none'],
    ] as const
  ).map(([from, to, effect]) => ({ from, to, record: { effect, purpose: 'work' } }) as SeenSeam);
  expect(groupsOf(seams).flatMap((group) => group?.mayHoldAlike ?? [])).toEqual([false, true]);
});

it('a group ends at a durable write, and reads behind one may not hold for each other', () => {
  const seams = (
    [
      ['client', 'applied'],
      ['api', 'none'],
      ['api', 'none'],
      ['api', 'pending', 't'],
      ['api', 'applied'],
      ['api', 'pending', 't'],
      ['api', 'pending', 't'],
      ['api', 'applied', 't'],
      ['api', 'none'],
      ['api', 'none'],
    ] as const
  ).map(
    ([from, effect, transaction]) => ({ from, to: 'db', record: { effect, transaction, purpose: 'work' } }) as SeenSeam,
  );
  const found = groupsOf(seams).map((group) => group?.mayHoldAlike);
  expect(found).toEqual([undefined, true, true, true, undefined, true, true, undefined, false, false]);
  const groups = groupsOf(seams).filter(Boolean);
  expect(groups.map((one) => [...new Set(groups)].indexOf(one))).toEqual([0, 0, 1, 2, 2, 3, 3]);
});

it.each([
  ['a loop', 'step read write read write read write', [-1, -1, 0, -1, 0, -1, 0]],
  ['one statement behind different requests', 'step write call write read write', [-1, -1, -1, -1, -1, -1]],
  ['a loop in each of two steps', 'step read write read write step read write', Array(8).fill(-1)],
  ['calls', 'step call call call call', Array(5).fill(-1)],
])('groups only what a step repeats in one place: %s', (_, requests, expected) => {
  const seams = requests.split(' ').map((name, at) => {
    const protocol = ['step', 'call'].includes(name) ? 'http1' : 'postgres';
    const record = { protocol, purpose: 'work', effect: name === 'read' ? 'none' : 'applied' };
    return { from: name === 'step' ? 'client' : 'api', to: 'db', name, request: `${name} #${at}`, record } as SeenSeam;
  });
  const groups = groupsOf(seams, 'kill-caller');
  expect(groups.map((one) => (one ? [...new Set(groups.filter(Boolean))].indexOf(one) : -1))).toEqual(expected);
});
