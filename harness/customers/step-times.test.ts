import { expect, it } from 'vitest';
import { StepTimes } from './step-times.ts';

it('gives a trial its deadline by the slowest step of the last run without faults', () => {
  const times = new StepTimes();
  const deadlineAfter = (...stepsMs: readonly number[]): number => {
    const { onAnswer } = times.mannerOf('order', true);
    for (const ms of stepsMs) onAnswer?.(ms);
    return times.mannerOf('order', false).deadlineMs;
  };
  expect([deadlineAfter(6000, 20), deadlineAfter(30, 20)]).toEqual([21_000, 5000]);
});
