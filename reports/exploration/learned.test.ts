import { expect, it } from 'vitest';
import type { Exploration } from '../../core/evidence/exploration.ts';
import { endingOf, explorationOf, trialOf } from '../../core/evidence/test-support/exploration.ts';
import { createGithubReporter } from '../github.ts';
import { reportPage } from '../html/page.ts';
import { jsonReport } from '../json.ts';
import { listReport } from '../list.ts';
import { explored, mixed } from '../test-support/explorations.ts';
import { collectingOutput, hostile } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { findingsMarkdown } from './findings-file.ts';
import { learnedIn } from './learned.ts';
import { learnedLines } from './learned-text.ts';
import { plainStyle } from './text.ts';

const page = (of: ReportInput): Promise<string> => reportPage(of, { script: '', style: '' }, [], {});

const learnedWith = (more: string): Exploration => ({
  ...mixed,
  ignored: [`audit${more}`],
  journeys: mixed.journeys.map((journey) => ({
    ...journey,
    tables: [
      { name: 'stock', role: 'record', leaves: ['stock changed left=-1'], columns: [{ name: 'left', role: 'stock' }] },
      {
        name: `ledger${more}`,
        role: 'money',
        leaves: [`ledger cents=5${more}`, `ledger cents=5${more}`],
        columns: [{ name: `cents${more}`, role: 'amount' }],
      },
      { name: 'carts', role: 'record', leaves: [], columns: [] },
    ],
  })),
});

it('has a line for each table, then what is not compared, and how to correct a role', () => {
  expect(learnedLines(learnedIn(learnedWith('')), plainStyle)).toEqual([
    'What one customer leaves, and the role of each table',
    '  carts   record  nothing in the end',
    '  ledger  money   2 × cents=5 (amount: cents)',
    '  stock   record  1 × changed left=-1 (stock: left)',
    'Not compared: orders.id (different in every run)',
    `Not compared: audit (ignored in ${mixed.acceptFile})`,
    expect.stringContaining('If a role is wrong'),
  ]);
});

it('keeps the names and values of a system as text', async () => {
  const learned = learnedWith(`${hostile}\u001b[2J<i>`);
  expect(learnedLines(learnedIn(learned), plainStyle).join('')).not.toMatch(/\p{Cc}/u);
  const html = await page(explored('invalid', learned));
  expect([html.includes('<td>money</td>'), html.includes('2J<i>')]).toEqual([true, false]);
});

it('shows what is not compared for a run that has stored no roles', async () => {
  const html = await page(explored('invalid', mixed));
  expect([html.includes('Not compared'), html.includes('If a role is wrong')]).toEqual([true, false]);
});

it('never calls a compensated ending accepted, to review, or something to fix', async () => {
  const trial = trialOf('lost-response', 'POST /charges', { endings: ['undone'] });
  const ruling = { is: 'accepted', because: 'all that it had done was undone', isByPolicy: true } as const;
  const ending = endingOf(trial, { kind: 'review', summary: 'its payment was returned', isUndone: true, ruling });
  const input = explored('valid', explorationOf([trial], { endings: [ending] }));
  const texts = [false, true].map((verbose) => listReport(input, {}, { colour: false, verbose }));
  for (const text of [...texts, findingsMarkdown(input) ?? '', await page(input)]) {
    expect(text).toMatch(/compensated/i);
    expect(text.replaceAll(mixed.acceptFile, '')).not.toMatch(/accept|review|after a fix/i);
  }
  expect(jsonReport(input).findings).toMatchObject([{ verdict: 'valid', isCompensated: true }]);
  const out = collectingOutput('');
  await createGithubReporter({}, {}).report(input, out);
  expect(out.errors).toEqual([]);
});
