import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Deadlines } from './deadlines.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

test('one timer announces each item at its own time, except those that ended before', () => {
  const due: string[] = [];
  const beganAt = performance.now();
  const deadlines = new Deadlines<string>(100, (item) => due.push(`${item} at ${performance.now() - beganAt}`));
  for (const item of ['a', 'b', 'c', 'd']) {
    deadlines.begin(item);
    vi.advanceTimersByTime(10);
  }
  deadlines.end('a');
  deadlines.end('c');
  expect(vi.getTimerCount()).toBe(1);
  vi.advanceTimersByTime(1000);
  expect(due).toEqual(['b at 110', 'd at 130']);
  expect(vi.getTimerCount()).toBe(0);
});
