/** A Redis server that ends with its test. */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';
import { eventually } from '../../drivers/test-support/index.ts';
import { hasProgram } from './needs.ts';

export const hasRedis = (): boolean => hasProgram('redis-server');

export async function serveRedis(port: number, ...options: readonly string[]): Promise<void> {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-redis-'));
  const settings = ['--port', String(port), '--bind', '127.0.0.1', '--dir', directory, '--save', '', ...options];
  const server = spawn('redis-server', settings, { stdio: 'ignore' });
  const ended = once(server, 'exit');
  onTestFinished(async () => {
    server.kill('SIGKILL');
    await ended;
    rmSync(directory, { recursive: true, force: true });
  });
  const isUp = (): Promise<boolean> =>
    askRedis(port, 'PING').then(
      (answer) => answer === 'PONG',
      () => false,
    );
  await eventually(isUp, `the server on port ${port}`);
}

export async function askRedis(port: number, ...command: readonly string[]): Promise<string> {
  return (await promisify(execFile)('redis-cli', ['-p', String(port), ...command])).stdout.trim();
}
