import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { heldChecksInWords } from '../../../../checkers/journeys/index.ts';
import { firstSignalsIn } from '../../../../reports/coverage/first-signals.ts';
import { reportPage } from '../../../../reports/html/page.ts';
import { runEntry } from '../../../../reports/runs/index.ts';
import { checkersOfLane, repeatedFigures } from '../../../../reports/test-support/lanes.ts';
import { smallResult } from '../../../../reports/test-support/small.ts';
import { loadProofs, registry } from '../../../registry.ts';
import { readRun } from '../../../runs/index.ts';
import { withFiguresOfWhole } from './figures.ts';
import { joinedLanes, storeRun } from './test-support/joined-lanes.ts';

const joined = await joinedLanes();
const page = await reportPage(joined, { script: '', style: '' }, await loadProofs(), {});

it('gives one figure for each thing in the report of two lanes, and that counts both', () => {
  expect(repeatedFigures(page)).toEqual({ faults: [15], pauses: [7], kills: [3], operations: [1900], lines: [190] });
  expect(page).toContain('13 of 13 trials of the plan hit');
  expect(page).toMatch(/Fault window<\/th><td class="n">1 min 40 s<\/td><td class="n">1,500</);
  expect(runEntry(joined, {})).toMatchObject({ faults: 15, operations: 1900, served: 0.9989 });
});

it('says in the heading of each graph that it shows one lane', () => {
  const headings = [...page.matchAll(/<h2[^>]*>([^<]*) \(first lane\)</g)].map(([, title]) => title);
  expect(headings).toEqual(['The dashboard', 'What happened when', 'The load on each link']);
  expect(page).toContain('each with its threshold (first lane)</summary>');
});

it('judges the signals of all lanes, by the thresholds of the first', () => {
  expect(joined.verdict.checkers['signals']?.examined).toMatchObject({ faults: 15, caught: 8 });
  expect(joined.verdict.checkers['signals']?.examined).not.toHaveProperty('sampled');
  expect(firstSignalsIn(joined).map(({ sentence }) => sentence)).toEqual(
    expect.arrayContaining([
      'pause-leader: takeovers_total would have caught it first in 6 of 7 samples, after 1.00 s; 1 raised no alarm.',
      'kill: takeovers_total would have caught it first in 1 of 3 samples, after 500 ms; 2 raised no alarm.',
    ]),
  );
  expect(page).toContain(' in lane-2</span>');
});

it('keeps the operations of further lanes with the run, but not their keys', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-figures-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await storeRun(joined, directory);
  const { parts } = (await readRun(directory, registry)).report.evidence;
  expect(parts).toMatchObject([{ part: 'lane-2', history: { length: 1400 } }]);
  expect(JSON.stringify(parts)).not.toContain('order-1');
});

it('adds up the checks of journeys, and hides no doubt of a part behind the figures of the whole', async () => {
  const examined = { checks: 2, completed: 1, journeys: 2 };
  const results = {
    journeys: smallResult({ examined, summary: `${heldChecksInWords(examined)} More.` }),
    stats: smallResult({ verdict: 'unknown' }),
  };
  expect(await withFiguresOfWhole(results, [results, results], joined.evidence, checkersOfLane)).toMatchObject({
    journeys: { summary: '4 checks held; 2 of 4 journeys had only steps that were ok. More.' },
    stats: { verdict: 'unknown' },
  });
});
