import { describe, expect, test } from 'vitest';
import { createRandom } from '../generator/index.ts';
import { createAffinity } from './affinity.ts';
import type { Outcome } from './types.ts';

const endpoints = ['a', 'b', 'c'].map((node) => ({ node, url: `http://${node}` }));
const refused: Outcome = { type: 'fail', error: { code: 'connection-refused', message: '' } };
const timeout: Outcome = { type: 'fail', error: { code: 'timeout', message: '' } };

describe('the node of a process', () => {
  test('stays the same while connections succeed, and all nodes get equally many processes', () => {
    const affinity = createAffinity(endpoints, createRandom(1, 'homes'));
    const first = Array.from({ length: 30 }, (_, process) => affinity.of(process).node);
    for (let process = 0; process < 30; process++) affinity.after(process, timeout);
    expect(Array.from({ length: 30 }, (_, process) => affinity.of(process).node)).toEqual(first);
    expect(['a', 'b', 'c'].map((node) => first.filter((chosen) => chosen === node).length)).toEqual([10, 10, 10]);
  });

  test('moves to the next node after each refused connection', () => {
    const affinity = createAffinity(endpoints, createRandom(1, 'homes'));
    const visited = Array.from({ length: 4 }, () => {
      const { node } = affinity.of(0);
      affinity.after(0, refused);
      return node;
    });
    expect(new Set(visited).size).toBe(3);
    expect(visited[3]).toBe(visited[0]);
  });

  test('can only be chosen if there is at least one node', () => {
    expect(() => createAffinity([], createRandom(1, 'homes'))).toThrow('at least one endpoint');
  });
});
