import { describe, expect, it } from 'vitest';
import { composeVerdict } from '../compose.ts';
import { onBusyMachine } from '../test-support/cpu.ts';
import { historyOf, noLimits } from '../test-support/evidence.ts';
import { failing, pause, run, served } from '../test-support/golden/recovery.ts';
import { kindsAwaited, recovery } from './index.ts';

describe('the kinds that the harness waits for', () => {
  const writes = Array.from({ length: 100 }, (_, n) => served('write', 5 + n / 100));
  it.each([
    ['none that was served after the fault', [served('read', 1), served('read', 5), ...failing('read', 6, 4)], []],
    ['one that was served only while the fault lasted', [served('read', 3.9)], ['read']],
    ['one that was served once more, and then never', [served('read', 5), ...failing('read', 6, 5)], ['read']],
    ['a rare one, in a short run', [served('read', 1), ...writes.slice(1)], ['read']],
    ['none that was only asked for at the start', [served('create', 1), ...writes], []],
  ])('are %s', (_what, calls, kinds) => {
    expect(kindsAwaited(historyOf(calls), [pause])).toEqual(kinds);
  });
});

it('names the fault after which a kind was never served, not a later one', async () => {
  const faults = [pause, { ...pause, id: 'pause-2', startedAt: 6e9, healedAt: 7e9 }];
  const evidence = run([...failing('read', 3, 9), served('write', 8), ...failing('read', 10, 5)], { faults });
  expect((await recovery.check(evidence, noLimits)).summary).toMatch(/^The system did not recover after pause-1: read/);
});

it('blames a target that was starved for only half of the overtime', async () => {
  const evidence = onBusyMachine(run(failing('read', 10, 9)), [10, 25]);
  expect((await recovery.check(evidence, noLimits)).verdict).toBe('invalid');
});

it('finds a target that stops serving without a fault', async () => {
  const evidence = run([...failing('read', 3, 5), ...failing('read', 10, 5)], { faults: [] });
  expect((await composeVerdict(evidence, [recovery], noLimits)).summary).toContain('stopped serving without a fault');
});

it('does not count a final read as a recovery, and makes no run valid by itself', async () => {
  expect((await recovery.check(run([...failing('read', 10, 5), served('read', 61)]), noLimits)).verdict).toBe(
    'invalid',
  );
  expect((await composeVerdict(run([served('read', 9)]), [recovery], noLimits)).verdict).toBe('unknown');
});
