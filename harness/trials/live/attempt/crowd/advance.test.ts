import { expect, it } from 'vitest';
import { parseLine } from '../../../../../checkers/effects/index.ts';
import { Advance } from './advance.ts';
import type { CrowdLook } from './judge.ts';

const lookAt = (kind: string, line: string) =>
  ({
    customers: [{ customer: { key: 'a' } }],
    observed: { totals: [], strays: [], effectsOf: () => [{ ...parseLine(line), kind }] },
  }) as unknown as CrowdLook;

it.each([
  ['queue', 'jobs status=doing', false],
  ['topic', 'jobs status=succeeded', true],
  ['rows', 'books indexed=true', true],
])('after a waiting job, the %s effect "%s" is an advance: %s', (kind, line, expected) => {
  const advance = new Advance([{ path: [] }] as never);
  advance.isSeenIn(lookAt('queue', 'jobs status=todo'));
  expect(advance.isSeenIn(lookAt(kind, line))).toBe(expected);
});
