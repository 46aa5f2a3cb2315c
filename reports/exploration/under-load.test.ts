import { expect, test } from 'vitest';
import type { Ending, Exploration } from '../../core/evidence/exploration.ts';
import { endingOf, explorationOf, trialOf } from '../../core/evidence/test-support/exploration.ts';
import { createGithubReporter } from '../github.ts';
import { reportPage } from '../html/page.ts';
import { jsonReport } from '../json.ts';
import { listReport } from '../list.ts';
import { markdownReport } from '../markdown.ts';
import { smallInput, smallResult } from '../test-support/small.ts';
import type { ReportInput } from '../types.ts';
import { findingsMarkdown } from './findings-file.ts';

const fault = trialOf('lost-response', 'POST /charges', { endings: ['doubled'] });
const violated = (summary: string) =>
  smallResult({
    verdict: 'invalid',
    summary,
    evidence: [{ kind: 'violation', summary, data: { clause: 'amplified', from: 'a', to: 'b' } }],
  });

function loaded(own: Partial<Ending> = {}, rest: Partial<Exploration> = {}): ReportInput {
  const ending = endingOf(fault, { isConfirmed: true, customers: 2, customer: 'q1', test: '', command: '', ...own });
  const judged = explorationOf([fault], { isUnderLoad: true, endings: [ending], ...rest });
  const findings = [{ kind: ending.kind, summary: ending.summary }];
  return smallInput(
    { effects: violated('For one customer, it is doubled.'), storms: violated('The retries multiply.') },
    { evidence: { effects: { horizonMs: 1, customers: [], compared: [], summed: [], doubts: [], findings, judged } } },
  );
}

const terminal = (input: ReportInput): string => listReport(input, {}, { colour: false });

async function annotations(input: ReportInput): Promise<string> {
  const lines: string[] = [];
  const write = (text: string): void => void lines.push(text);
  await createGithubReporter({}, {}).report(input, { runDirectory: '', colour: false, stdout: write, stderr: write });
  return lines.join('');
}

test.each(
  Object.entries({
    terminal,
    annotations,
    'findings.md': findingsMarkdown,
    markdown: (input: ReportInput) => markdownReport(input, {}),
    page: (input: ReportInput) => reportPage(input, { script: '', style: '' }, [], {}),
  }),
)('%s: a finding speaks of faults and customers, beside the violations of other checkers', async (_, report) => {
  const text = (await report(loaded()))?.replaceAll(/<[^>]*>/g, '');
  expect(text).toContain('For 2 customers, under 1 fault');
  expect(text).toMatch(/npx harness test --recheck \w{6}/);
  expect(text).toContain('The retries multiply');
  expect(text).not.toMatch(/trial|harness explore|reproduced|confirmed|vitest|Repeat this/i);
});

test.each([terminal, annotations])(
  'a violation that is a finding is told once, in its checker’s words',
  async (report) => {
    const text = await report(loaded({ checker: 'storms', summary: 'retries amplify the load on a → b' }));
    expect(text.match(/For one customer|The retries multiply|storms:/g)).toEqual(['The retries multiply']);
  },
);

test('a finding says what has confirmed it, or that nothing has', () => {
  expect(terminal(loaded({ confirmedBy: 'it came again' }))).toContain('Confirmed: it came again.');
  expect(terminal(loaded({ isConfirmed: false }))).toContain('DOUBLED, UNCONFIRMED');
  expect(findingsMarkdown(loaded({ isConfirmed: false }))).toContain('no repetition has confirmed it');
});

test('a violation of a checker, such as a storm, is not said to have been repeated or waited for', () => {
  const ending = endingOf(fault, {
    isConfirmed: true,
    checker: 'storms',
    summary: 'retries amplify the load on a → b',
  });
  const text = terminal(loaded({}, { endings: [ending] }));
  expect(text).toContain('retries amplify');
  expect(text).not.toMatch(/reproduced|confirmed|still there/i);
});

test('the last screen has the worst finding, each question in full, and what was not compared', () => {
  const questions = [{ name: 'jobs.tries', text: `${'a long question '.repeat(30)}ends here` }];
  const text = terminal(loaded({}, { questions, notCompared: [{ name: 'sessions', why: 'it is ignored' }] }));
  expect(text.split('\n').slice(-30).join(' ')).toMatch(
    /ends\s+here.*1 question\..*Not compared: sessions.*DOUBLED.*INVALID/,
  );
});

test('programs get the findings and their endings', () => {
  expect(jsonReport(loaded())).toMatchObject({
    findings: [{ verdict: 'invalid', endings: ['doubled'] }],
    judged: { endings: [{ id: 'doubled' }] },
  });
});
