import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, it, onTestFinished } from 'vitest';
import { dumpAmong } from './dump.ts';

it.each(['jvm', 'go'] as const)('sends no signal for %s to a server of another runtime', async (runtime) => {
  const script = `require('net').createServer().listen(0, '127.0.0.1', () => console.log())`;
  const child = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void child.kill());
  await once(child.stdout, 'data');
  const ended = once(child, 'exit');
  expect(await dumpAmong([child.pid as number], runtime)).toBe('');
  child.kill('SIGTERM');
  expect(await ended).toEqual([null, 'SIGTERM']);
});
