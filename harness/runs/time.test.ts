import { expect, it, onTestFinished } from 'vitest';
import { watchStalls } from './time.ts';

function clock() {
  let ns = 0;
  const stalls = watchStalls(() => ns);
  onTestFinished(() => stalls.stop());
  return { stalls, pass: (ms: number) => (ns += ms * 1e6) };
}

it('counts a stall even when the interval has not ticked since', () => {
  const { stalls, pass } = clock();
  pass(31_100);
  expect(stalls.totalNs()).toBe(31e9);
  expect(stalls.totalNs()).toBe(31e9);
});

it('adds up stalls, but ignores the short delays of a busy machine', () => {
  const { stalls, pass } = clock();
  for (const ms of [2100, 100, 1099, 3100]) {
    pass(ms);
    stalls.totalNs();
  }
  expect(stalls.totalNs()).toBe(5e9);
});
