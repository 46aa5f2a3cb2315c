import { describe, expect, it } from 'vitest';
import type { CountedRunWithReport } from './counted-run.ts';
import { repeatRun } from './repeat.ts';

const counted = (exitCode: number): CountedRunWithReport => ({
  exitCode,
  summary: `exit code ${exitCode}`,
  violated: [],
  durationMs: 1,
});

function repeat(exitCodes: readonly number[], { keepGoing = false, stopAfter = Number.POSITIVE_INFINITY } = {}) {
  const stop = new AbortController();
  const seen: number[] = [];
  let begun = 0;
  const result = repeatRun({
    times: exitCodes.length,
    keepGoing,
    run: () => {
      const exitCode = exitCodes[begun] ?? 70;
      begun += 1;
      if (begun > stopAfter) stop.abort();
      return Promise.resolve(counted(exitCode));
    },
    signal: stop.signal,
    onRun: ({ exitCode }) => void seen.push(exitCode),
  });
  return { result, seen };
}

describe('a repeated run', () => {
  it('stops at the first failure', async () => {
    const { result, seen } = repeat([0, 0, 1, 0]);
    expect(await result).toMatchObject({ failures: 1, exitCode: 1 });
    expect(seen).toEqual([0, 0, 1]);
  });

  it('continues after a failure with keepGoing, and returns the worst exit code', async () => {
    const { result, seen } = repeat([0, 1, 2, 0], { keepGoing: true });
    expect(await result).toMatchObject({ failures: 2, exitCode: 1 });
    expect(seen).toEqual([0, 1, 2, 0]);
  });

  it('does not count the interrupted run, and begins no other', async () => {
    const { result, seen } = repeat([0, 1, 1], { keepGoing: true, stopAfter: 1 });
    expect(await result).toMatchObject({ failures: 0, exitCode: 0 });
    expect(seen).toEqual([0]);
  });

  it('returns the exit code for leftovers even when the run that left them was interrupted', async () => {
    expect((await repeat([0, 5], { stopAfter: 1 }).result).exitCode).toBe(5);
  });

  it('is unknown when it was interrupted before the first run ended', async () => {
    expect(await repeat([1], { stopAfter: 0 }).result).toMatchObject({ runs: [], exitCode: 2 });
  });
});
