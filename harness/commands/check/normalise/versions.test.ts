import { describe, expect, it } from 'vitest';
import { parseHistory } from '../../../../core/formats/index.ts';
import { readCheckOptions } from '../../../cli/check/options.ts';
import { judgeHistory } from '../model.ts';

function check(...completions: readonly (readonly [f: string, invoked: string, answered: string])[]) {
  const lines = completions.flatMap(([f, invoked, answered]) => [
    `{:process 0, :type :invoke, :f :${f}, :value ${invoked}}`,
    `{:process 0, :type :ok, :f :${f}, :value ${answered}}`,
  ]);
  return judgeHistory(
    { reading: parseHistory(lines.join('\n')), partition: 'key', isRun: false },
    readCheckOptions({}).settings,
  );
}

describe('a register with versions', () => {
  it('is judged without them if it is compared and set', async () => {
    const before = [
      ['write', '[nil 3]', '[1 3]'],
      ['cas', '[nil [3 4]]', '[2 [3 4]]'],
    ] as const;
    const { result, events } = await check(...before, ['read', '[nil nil]', '[2 4]']);
    expect(result.verdict).toBe('valid');
    expect(events.notes).toEqual([expect.stringContaining('not the versions')]);
    expect((await check(...before, ['read', '[nil nil]', '[1 3]'])).result.verdict).toBe('invalid');
  });

  it('keeps them otherwise', async () => {
    const before = [
      ['write', '[nil 3]', '[1 3]'],
      ['write', '[nil 3]', '[2 3]'],
    ] as const;
    expect((await check(...before, ['read', '[nil nil]', '[2 3]'])).result.verdict).toBe('valid');
    expect((await check(...before, ['read', '[nil nil]', '[1 3]'])).result.verdict).toBe('invalid');
  });

  it('may be empty and have a version', async () => {
    const after = [
      ['write', '[nil 3]', '[1 3]'],
      ['read', '[nil nil]', '[1 3]'],
    ] as const;
    expect((await check(['read', '[nil nil]', '[0 nil]'], ...after)).result.verdict).toBe('valid');
    expect((await check(...after, ['read', '[nil nil]', '[0 nil]'])).result.verdict).toBe('invalid');
  });

  it('is not one that holds null and is replaced by a pair', async () => {
    expect((await check(['cas', '[nil [3 4]]', '[nil [3 4]]'], ['read', 'nil', '[3 4]'])).result.verdict).toBe('valid');
  });
});
