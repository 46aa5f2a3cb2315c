/** A command as the journey, in two lanes. */
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { hasCompose } from './test-support/engine.ts';
import { explored } from './test-support/explored.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';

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

describe.runIf(hasCompose())('in Docker', () => {
  const options = { target, driver: 'docker', lanes: 2 };

  it('a command that calls $SEAMPROOF_URL gets two lanes', async () => {
    const { verdict, summary, lanes } = await explored({ ...options, command: toItsLane, budget: '3m' });
    expect([verdict, lanes], summary).toEqual(['valid', 2]);
  });

  it('one that calls a published port gets one, and is told why', async () => {
    const { verdict, summary, lanes, notices } = await explored({ ...options, command: toFixedPort, only: 'lost-re' });
    expect([verdict, lanes], summary).toEqual(['valid', undefined]);
    expect(notices).toContainEqual(expect.stringContaining('since the journey calls the published port 18473'));
  });
});
