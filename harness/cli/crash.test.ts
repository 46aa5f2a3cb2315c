import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { watchForCrashes } from './crash.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function watched({ ownsNodes }: { readonly ownsNodes: boolean }) {
  const source = new EventEmitter();
  const calls: string[] = [];
  const watch = watchForCrashes({
    source,
    reportError: ({ message }) => {
      calls.push(`report ${message}`);
      return message === 'disk full' ? 6 : 70;
    },
    ownsNodes: () => ownsNodes,
    heal: ({ message }) => calls.push(`heal ${message}`),
    healDeadlineMs: 30_000,
    onHealingTooSlow: () => calls.push('too slow'),
    exit: (exitCode) => calls.push(`exit ${exitCode}`),
  });
  return { source, calls, watch };
}

describe('an uncaught exception', () => {
  it('ends a command without nodes at once', () => {
    const { source, calls, watch } = watched({ ownsNodes: false });
    source.emit('uncaughtException', new Error('one'));
    expect(calls).toEqual(['report one', 'exit 70']);
    expect(watch.exitCode()).toBeUndefined();
  });

  it('gives a run its exit code, whatever fails because of it', () => {
    const { source, watch } = watched({ ownsNodes: true });
    for (const message of ['disk full', 'two']) source.emit('uncaughtException', new Error(message));
    expect(watch.exitCode()).toBe(6);
  });

  it('makes a run heal its faults; a second one is printed but does not stop the healing', () => {
    const { source, calls, watch } = watched({ ownsNodes: true });
    source.emit('uncaughtException', new Error('one'));
    source.emit('uncaughtException', new Error('two'));
    vi.advanceTimersByTime(29_999);
    expect(calls).toEqual(['report one', 'heal one', 'report two']);
    expect(watch.exitCode()).toBe(70);
  });

  it('ends the command if the healing takes too long, counted from the first exception', () => {
    const { source, calls } = watched({ ownsNodes: true });
    source.emit('uncaughtException', new Error('one'));
    vi.advanceTimersByTime(20_000);
    source.emit('uncaughtException', new Error('two'));
    vi.advanceTimersByTime(10_000);
    expect(calls.slice(-2)).toEqual(['too slow', 'exit 70']);
  });

  it('is no longer handled after stop, and the deadline for healing no longer applies', () => {
    const { source, calls, watch } = watched({ ownsNodes: true });
    source.emit('uncaughtException', new Error('one'));
    watch.stop();
    vi.advanceTimersByTime(60_000);
    expect(source.listenerCount('uncaughtException')).toBe(0);
    expect(calls).toEqual(['report one', 'heal one']);
  });
});
