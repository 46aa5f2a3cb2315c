/** The operation to blame, where it is not the one that the decider rejected. `oracle.test.ts` has random histories. */
import { expect, it } from 'vitest';
import { type Model, type ModelName, models } from '../../models/index.ts';
import { checkLinearizable } from '../index.ts';
import { limits } from '../test-support/budgets.ts';
import { history as historyOf, type Line, sequential } from '../test-support/write-history.ts';

const line = (process: number, type: Line['type'], f: string, value: unknown = null): Line => ({
  process,
  type,
  f,
  value,
});

/** The completion that is blamed when the verdict is out and in the end. A question mark: it may not be the first. */
function blamedIn(name: ModelName, operations: Parameters<typeof checkLinearizable>[0]): readonly string[] {
  const results: ReturnType<typeof checkLinearizable>[] = [];
  const last = checkLinearizable(operations, {
    model: models[name] as Model<unknown>,
    limits,
    onViolation: (early) => results.push(early),
  });
  return [...results, last].map(
    ({ firstImpossible, mayNotBeFirst }) => `${firstImpossible?.completion}${mayNotBeFirst ? '?' : ''}`,
  );
}

it('the verdict does not call an operation the first if it was rejected because of a later result', () => {
  const between = [
    line(1, 'invoke', 'enqueue', 1),
    line(1, 'ok', 'enqueue'),
    line(1, 'invoke', 'dequeue'),
    line(1, 'ok', 'dequeue'),
  ];
  const operations = historyOf(line(0, 'invoke', 'dequeue'), ...between, line(0, 'ok', 'dequeue'));
  expect(blamedIn('fifo-queue', operations)).toEqual(['4?', '5']);
});

it('in a set, it is the first of all elements', () => {
  const operations = sequential(
    ['add', 1],
    ['add', 3],
    ['contains', 2, true],
    ['contains', 3, false],
    ['contains', 1, false],
  );
  expect(blamedIn('set', operations)).toEqual(['9?', '5']);
});

it('in a log, it is no append that reports its position after others have completed', () => {
  const operations = historyOf(
    ...[
      line(0, 'invoke', 'append', 'r'),
      line(1, 'invoke', 'append', 'a'),
      line(1, 'ok', 'append'),
      line(1, 'invoke', 'append', 'b'),
    ],
    ...[
      line(2, 'invoke', 'append', 'x'),
      line(2, 'ok', 'append', 3),
      line(0, 'ok', 'append', 0),
      line(1, 'ok', 'append'),
    ],
    ...[line(1, 'invoke', 'read'), line(1, 'ok', 'read', [])],
    ...['z0', 'z1', 'z2'].flatMap((value) => [line(1, 'invoke', 'append', value), line(1, 'ok', 'append')]),
  );
  expect(blamedIn('append-log', operations)).toEqual(['9', '9']);
});
