import { describe, expect, it } from 'vitest';
import { checkFromInitialStates, models } from '../../../../checkers/index.ts';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { type Judging, judgeHistory } from '../model.ts';
import { findHint } from './hints.ts';
import { nearViolation } from './near-violation.ts';

const line = (process: number, type: string, f: string, value: unknown, key = 'x') =>
  JSON.stringify({ process, type, f, value, key });
const read = (value: unknown, key = 'x') => [line(0, 'invoke', 'read', null, key), line(0, 'ok', 'read', value, key)];
const write = (value: unknown) => [line(0, 'invoke', 'write', value), line(0, 'ok', 'write', value)];
const reads = (value: unknown, count = 3_000) =>
  Array.from({ length: count }, () => [...read(value), ...read(null, 'y')]).flat();

async function violationOf(lines: readonly string[]) {
  const { settings } = readCheckOptions({});
  const judging: Judging = { reading: parseHistory(lines.join('\n')), partition: 'key', isRun: false };
  const judged = await judgeHistory(judging, settings);
  expect(judged.result.verdict).toBe('invalid');
  return { judged, hint: (await findHint(judging, settings, judged, 60_000))?.flags };
}

describe('the part of a long history near its violation', () => {
  it('is short, has only the violated key, and shows that no setting helps', async () => {
    const slow = [
      line(1, 'invoke', 'read', null),
      ...reads(1),
      line(1, 'ok', 'read', 1),
      line(1, 'invoke', 'read', null),
    ];
    const { judged, hint } = await violationOf([...write(1), ...slow, ...write(2), ...read(1), ...reads(2)]);
    const part = nearViolation(judged)?.operations ?? [];
    const limits = { timeMs: 60_000, memoryBytes: 1e9 };
    const { verdict } = await checkFromInitialStates(part, {
      model: models.register,
      limits,
      initially: { any: true },
    });
    expect(verdict).toBe('invalid');
    expect(part.length).toBeGreaterThanOrEqual(4_000);
    expect(part.length).toBeLessThan(4_010);
    expect(new Set(part.map(({ key }) => key))).toEqual(new Set(['x']));
    expect(hint).toBeUndefined();
  });

  it('is left out if the violation comes early', async () => {
    expect(nearViolation((await violationOf([...write(1), ...read(2), ...reads(1)])).judged)).toBeUndefined();
  });

  const late = [...write(1), ...reads(1), ...read(5), ...read(null)];
  it.each([
    ['ended as unknown long before', [line(1, 'invoke', 'write', 5), line(1, 'info', 'write', 5), ...late]],
    ['began long before', [line(1, 'invoke', 'write', 5), ...late, line(1, 'ok', 'write', 5)]],
    [
      'took effect long before',
      [
        line(1, 'invoke', 'cas', [null, 3]),
        ...read(3),
        ...write(5),
        ...reads(5),
        line(1, 'ok', 'cas', [null, 3]),
        ...read(null),
      ],
    ],
    ['named its value only in its completion', [line(1, 'invoke', 'write', null), ...late, line(1, 'ok', 'write', 5)]],
    [
      'began in the same millisecond, many lines later',
      [
        ...write(1),
        ...reads(1),
        ...read(null),
        ...read(5),
        ...reads(5).map((one) => one.replace(':0,', ':2,')),
        ...write(5).map((one) => one.replace(':0,', ':1,')),
      ].map((one, at) => one.replace('{', `{"time":${Math.min(at, 12_005)},`)),
    ],
  ])('costs no hint that depends on an operation which %s', async (_, lines) => {
    expect((await violationOf(lines)).hint).toEqual(['--nil-reads', 'any']);
  });
});
