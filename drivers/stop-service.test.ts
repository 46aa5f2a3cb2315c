import { expect, test } from 'vitest';
import { openRun, runsForever, scriptNode } from './test-support/index.ts';

/** Its worker would die of the signal. The parent lets it finish instead. */
const parent = `
  const worker = require('node:child_process').spawn('cat', { stdio: ['pipe', 'ignore', 'ignore'] });
  worker.on('exit', (code, signal) => { console.log('worker ended with ' + (signal ?? code)); process.exit(); });
  process.on('SIGUSR2', () => worker.stdin.end());
  ${runsForever}`;

test.each([
  ['by itself', 'exec "$@"'],
  ['below a shell', '"$@"; :'],
  ['below a shell that passes the signal on', `trap 'kill -USR2 $!; wait' USR2; "$@" & wait`],
])('the main process of a service gets its stop signal %s, and its workers do not', async (_, script) => {
  const { driver, printed, log } = openRun();
  const node = scriptNode('a', parent);
  const argv = ['sh', '-c', script, 'sh', ...node.argv];
  await driver.start({ ...node, argv, stop: { signal: 'SIGUSR2', graceMs: 60_000 } });
  await printed('a', 'up');
  await driver.stop('a');
  expect(log('a')).toContain('worker ended with 0');
});

test('a service is killed after its own grace period, and that shows although its shell ended earlier', async () => {
  const { driver, printed } = openRun(600_000);
  const node = scriptNode('a', `process.on('SIGTERM', () => {}); ${runsForever}`);
  const argv = ['sh', '-c', '"$@"; :', 'sh', ...node.argv];
  await driver.start({ ...node, argv, stop: { signal: 'SIGTERM', graceMs: 100 } });
  await printed('a', 'up');
  await driver.stop('a');
  expect(await driver.status('a')).toMatchObject({ state: 'exited', exit: 'SIGKILL' });
});

test('the end of a run does not wait for the grace period of a service', async () => {
  const { driver, printed } = openRun(1);
  const node = scriptNode('a', `process.on('SIGTERM', () => {}); ${runsForever}`);
  await driver.start({ ...node, stop: { signal: 'SIGTERM', graceMs: 600_000 } });
  await printed('a', 'up');
  expect(await driver.dispose()).toEqual([]);
});
