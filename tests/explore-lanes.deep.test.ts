/** A command as the journey, in two lanes. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { idLengths } from '../core/evidence/journeys.ts';
import { hasCompose } from './test-support/engine.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const target = path.join(import.meta.dirname, 'uploads/published.ts');
const uploadTo = (url: string) => [
  process.execPath,
  '-e',
  `fetch(${url} + '/uploads', { method: 'POST', body: 'some bytes' })`,
];
const toItsLane = uploadTo('process.env.SEAMPROOF_URL');
const toFixedPort = uploadTo("'http://127.0.0.1:18473'");

it.runIf(hasOwnNetworksAnd())('as processes, each lane has the published port for itself', async () => {
  const { verdict, summary, lanes } = await explored({ target, command: toFixedPort, lanes: 2, budget: '3m' });
  expect([verdict, lanes], summary).toEqual(['valid', 2]);
});

it.runIf(hasOwnNetworksAnd())('copies of a command may keep their state in one file', async () => {
  const directory = temporaryDirectory();
  onTestFinished(directory.remove);
  const jar = path.join(directory.path, 'jar');
  const command = ['sh', '-c', 'echo "$SEAMPROOF_ID" >>"$0"; exec "$@"', jar, ...toFixedPort];
  const { verdict, summary, lanes } = await explored({ target, command, lanes: 2, budget: '3m' });
  expect([verdict, lanes], summary).toEqual(['valid', 2]);
  const prefixes = readFileSync(jar, 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.slice(0, idLengths.prefix));
  expect(new Set(prefixes).size).toBe(1);
});

describe.runIf(hasCompose())('in Docker', () => {
  const options = { target, driver: 'docker', lanes: 2 };

  it('a command that calls $SEAMPROOF_URL gets two lanes', async () => {
    const { verdict, summary, lanes } = await explored({ ...options, command: toItsLane, budget: '3m' });
    expect([verdict, lanes], summary).toEqual(['valid', 2]);
  });

  it('so does one that calls a published port', async () => {
    const { verdict, summary, lanes } = await explored({ ...options, command: toFixedPort, budget: '3m' });
    expect([verdict, lanes], summary).toEqual(['valid', 2]);
  });

  it('it gets one if the lanes must share their network, and is told why', async () => {
    const given = { ...options, command: toFixedPort, only: 'lost-re', network: 'shared' } as const;
    const { verdict, summary, lanes, notices } = await explored(given);
    expect([verdict, lanes], summary).toEqual(['valid', undefined]);
    expect(notices).toContainEqual(expect.stringContaining('since the journey calls the published port 18473'));
  });
});
