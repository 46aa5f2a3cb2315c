import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import os from 'node:os';
import { expect, it, onTestFinished } from 'vitest';
import { lowerPriority, sessionNiceness } from './priority.ts';

it('a node has a lower priority than the harness, also where Linux shares the CPU between sessions', async () => {
  const child = spawn(process.execPath, ['-e', 'setInterval(() => undefined, 1000)'], {
    detached: true,
    stdio: 'ignore',
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child, 'spawn');
  const pid = child.pid ?? 0;
  await lowerPriority(pid);
  const expected = (own: number): number => Math.min(19, own + 5);
  expect(os.getPriority(pid)).toBe(expected(os.getPriority()));
  if (!existsSync('/proc/self/autogroup')) return;
  const nicenessOf = (who: string): number =>
    sessionNiceness(readFileSync(`/proc/${who}/autogroup`, 'utf8'), os.getPriority());
  expect(nicenessOf(String(pid))).toBe(expected(nicenessOf('self')));
});

it('the niceness of a session comes from its autogroup file, or from the process if the file is empty', () => {
  expect(sessionNiceness('/autogroup-3995 nice -4\n', 3)).toBe(-4);
  expect(sessionNiceness('', 3)).toBe(3);
});

it('lowering the priority of a process that has exited is no error', async () => {
  const child = spawn(process.execPath, ['-e', '']);
  await once(child, 'exit');
  await expect(lowerPriority(child.pid ?? 0)).resolves.toBeUndefined();
});
