import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../core/history/index.ts';
import { cases } from '../../tests/test-support/cases.ts';
import { type Model, type ModelName, models } from '../models/index.ts';
import { checkCounted, limits } from './test-support/budgets.ts';
import { randomFrom, randomHistory } from './test-support/random-history.ts';
import { vocabularies } from './test-support/vocabularies.ts';

const register = models['cas-register'] as Model<unknown>;

function verdict(operations: readonly Operation[], model: Model<unknown> = register, initial?: unknown): string {
  return checkCounted(operations, { model, initial, limits }).verdict;
}

/**
 * Random histories of a cas-register. Each depends only on its seed, so a failing test prints the number that
 * reproduces it.
 */
const histories = fc.integer({ min: 1, max: 1 << 30 }).map((seed) => {
  const random = randomFrom(seed);
  return randomHistory(register, vocabularies['cas-register'], random, {
    calls: 5 + random.below(40),
    processes: 1 + random.below(6),
    oneWrongIn: 40,
  });
});

const runs = { numRuns: cases(200).length };

const reindexed = (operations: readonly Operation[]): Operation[] =>
  operations.map((operation, index) => ({ ...operation, index }));

describe('the verdict', () => {
  it('does not depend on the process numbers', async () => {
    await fc.assert(
      fc.property(histories, (operations) => {
        const renamed = operations.map((operation) => ({
          ...operation,
          process: 1_000_000 - Number(operation.process),
        }));
        expect(verdict(renamed)).toBe(verdict(operations));
      }),
      runs,
    );
  });

  it('does not depend on the unit of time or on the start time', async () => {
    await fc.assert(
      fc.property(
        histories,
        fc.integer({ min: 1, max: 1000 }),
        fc.integer({ min: -1e6, max: 1e6 }),
        (operations, factor, shift) => {
          expect(
            verdict(operations.map((operation) => ({ ...operation, time: operation.time * factor + shift }))),
          ).toBe(verdict(operations));
        },
      ),
      runs,
    );
  });

  it('stays the same if each value is replaced by another one, and different values stay different', async () => {
    const rename = (value: unknown): unknown =>
      Array.isArray(value) ? value.map(rename) : { value: `значение ${String(value)}` };
    await fc.assert(
      fc.property(histories, (operations) => {
        const renamed = operations.map((operation) => {
          const isReadInvocation = operation.type === 'invoke' && operation.f === 'read';
          return {
            ...operation,
            value:
              isReadInvocation || (operation.f !== 'read' && operation.type !== 'invoke')
                ? operation.value
                : rename(operation.value),
          };
        });
        expect(verdict(renamed, register, rename(null))).toBe(verdict(operations));
      }),
      runs,
    );
  });

  it('on a merged history of two keys follows from the verdicts on each key', async () => {
    await fc.assert(
      fc.property(fc.tuple(histories, histories), ([a, b]) => {
        const keyed = [a, b].flatMap((operations, key) =>
          operations.map((operation) => ({
            ...operation,
            key: `key-${key}`,
            process: 2 * Number(operation.process) + key,
          })),
        );
        const merged = reindexed(keyed.sort((x, y) => x.time - y.time));
        const expected = [verdict(a), verdict(b)];
        const combined = expected.includes('invalid') ? 'invalid' : expected.includes('valid') ? 'valid' : 'unknown';
        // At equal times, what is clear for each history alone may depend on which client of the two came first.
        const hasTies = merged.some(({ time }, at) => merged[at + 1]?.time === time);
        expect(hasTies ? [combined, 'unknown'] : [combined]).toContain(verdict(merged));
      }),
      runs,
    );
  });

  it('stays valid if one completion is removed, which makes the outcome unknown', async () => {
    await fc.assert(
      fc.property(histories, fc.nat(), (operations, choice) => {
        fc.pre(verdict(operations) === 'valid');
        const completions = operations.filter((operation) => operation.type === 'ok');
        const chosen = completions[choice % completions.length] as Operation;
        // A process with an unknown outcome can't invoke again, so another process takes over its later operations.
        const forgotten = operations
          .filter((operation) => operation !== chosen)
          .map((operation) =>
            operation.process === chosen.process && operation.index > chosen.index
              ? { ...operation, process: 1_000 }
              : operation,
          );
        expect(['valid', 'unknown']).toContain(verdict(reindexed(forgotten)));
      }),
      runs,
    );
  });

  it('stays invalid if more operations follow', async () => {
    await fc.assert(
      fc.property(histories, histories, (operations, more) => {
        fc.pre(verdict(operations) === 'invalid');
        // One unit later: operations at the same time would be concurrent.
        const end = (operations.at(-1)?.time ?? 0) + 1;
        const later = more.map((operation) => ({
          ...operation,
          process: Number(operation.process) + 1_000,
          time: operation.time + end,
        }));
        expect(verdict(reindexed([...operations, ...later]))).toBe('invalid');
      }),
      runs,
    );
  });
});

describe('a correct object', () => {
  it.each(Object.keys(models) as ModelName[])(
    'that is a %s never gets the verdict invalid, even with many concurrent operations',
    async (name) => {
      const model = models[name] as Model<unknown>;
      await fc.assert(
        fc.property(fc.integer({ min: 1, max: 1 << 30 }), (seed) => {
          const random = randomFrom(seed);
          const shape = {
            calls: 10 + random.below(40),
            processes: 1 + random.below(5),
            oneWrongIn: 1 << 30,
            oneLostIn: 20,
          };
          const operations = randomHistory(model, vocabularies[name], random, shape);
          const result = checkCounted(operations, { model, initial: vocabularies[name].initial, limits }, 100);
          expect(result.verdict).not.toBe('invalid');
        }),
        { numRuns: cases(100).length },
      );
    },
  );
});
