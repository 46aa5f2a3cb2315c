import { expect, it } from 'vitest';
import { plainShop } from '../test-support/blueprints.ts';
import { exploreSimulated, lostCharge } from '../test-support/index.ts';
import { progressOf } from './progress.ts';
import type { Recorder } from './recorder.ts';

it('counts the findings of all lanes, and each of them once', async () => {
  const { log, endings } = await exploreSimulated({ ...plainShop, mistake: 'fresh key' }, { only: [lostCharge] });
  const recorder = { log, nowMs: 0, timesheet: { doing: '' } } as unknown as Recorder;
  const options = { only: [], skip: [], acceptFile: '', ages: true, allowWrites: false };
  const countWith = (findings: string[]) => progressOf(recorder, options, { count: 3, findings })[1];
  expect(countWith([])).toBe('1 found');
  expect(countWith([...endings.map(({ id }) => id), 'other', 'other'])).toBe('2 found');
});
