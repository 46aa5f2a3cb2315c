import { describe, expect, it } from 'vitest';
import { checkersByVerdict, resolveOperations } from './evidence.ts';
import { historyOf, operation, smallEvidence, smallInput, smallResult } from './test-support/small.ts';

describe('evidence', () => {
  it('finds operations by their position, even in a history with missing lines', () => {
    const history = historyOf(operation(0, 0, 1, 'ok'), operation(1, 2, 3, 'ok')).slice(1);
    const found = resolveOperations(
      { kind: 'context', summary: '', operations: [3, 0, 1] },
      smallEvidence({ history }),
      10,
    );
    expect(found.records.map(({ index }) => index)).toEqual([3, 1]);
    expect(found.omitted).toBe(1);
  });

  it('sorts checkers by verdict, worst first, and keeps the order of equal ones', () => {
    const { verdict } = smallInput({
      v1: smallResult(),
      u: smallResult({ verdict: 'unknown' }),
      v2: smallResult(),
      i: smallResult({ verdict: 'invalid' }),
    });
    expect(checkersByVerdict(verdict).map(([name]) => name)).toEqual(['i', 'u', 'v1', 'v2']);
  });
});
