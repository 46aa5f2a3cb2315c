import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { plainShop } from '../../trials/live/test-support/blueprints.ts';
import { exploreSimulated, lostCharge } from '../../trials/live/test-support/index.ts';
import { createListing } from './listing.ts';
import { followRun } from './live.ts';

it('lists an exploration as under way while a copy in one of its lanes writes, and counts its trials', async () => {
  const root = mkdtempSync(path.join(tmpdir(), 'exploring-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const run = path.join(root, 'explore/1');
  const write = (name: string, text: string, atSeconds: number): void => {
    writeFileSync(path.join(run, name), text);
    utimesSync(path.join(run, name), atSeconds, atSeconds);
  };
  const stateAt = async (seconds: number): Promise<unknown> =>
    (
      await createListing(
        root,
        () => Promise.resolve({}),
        () => seconds * 1000,
      ).all()
    )[0]?.state;
  const { log } = await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, { only: [lostCharge] });
  const lines = log.map((entry) => JSON.stringify(entry)).join('\n');
  mkdirSync(path.join(run, 'lane-1/latest/copy-2'), { recursive: true });
  const followed = followRun(run);
  write('trials.jsonl', '{}\n', 1);
  write('lane-1/latest/trials.jsonl', `{}\n${lines}\n{"na`, 1);
  write('lane-1/latest/copy-2/traffic.jsonl', '', 100);
  expect(await stateAt(110)).toEqual({ kind: 'running' });
  expect((await followed.state()).text).toBe('Exploring: 1 trial run, 1 unexpected ending so far');
  expect(await stateAt(200)).toEqual({ kind: 'incomplete', reason: expect.stringContaining('--resume') as string });
});
