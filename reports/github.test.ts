import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { loadRules } from '../harness/registry.ts';
import { createGithubReporter } from './github.ts';
import { createMarkdownReporter, markdownReport as markdownOf } from './markdown.ts';
import { collectingOutput, hostile, smallInput, smallResult } from './test-support/small.ts';
import type { ReportInput } from './types.ts';

const rules = await loadRules();
const markdownReport = (input: ReportInput): string => markdownOf(input, rules);

const input = smallInput({
  good: smallResult(),
  saga: smallResult({
    verdict: 'invalid',
    summary: '2 orders\nwere half done, 100% wrong',
    evidence: [
      { kind: 'violation', summary: 'order | one' },
      ...Array.from({ length: 6 }, () => ({ kind: 'violation' as const, summary: 'another' })),
    ],
  }),
  fencing: smallResult({ verdict: 'unknown', summary: 'No leader was deposed.' }),
});

function directory(): string {
  const made = mkdtempSync(path.join(tmpdir(), 'seamproof-github-'));
  onTestFinished(() => rmSync(made, { recursive: true }));
  return made;
}

describe('the github reporter', () => {
  it('writes one annotation for each invalid or unknown checker, and nothing else', async () => {
    const out = collectingOutput('');
    await createGithubReporter(rules, {}).report(input, out);
    expect(out.printed).toEqual([]);
    expect(out.errors).toEqual([
      '::error title=saga%3A invalid::2 orders%0Awere half done, 100%25 wrong%0Anpx harness replay runs/register/1\n',
      '::warning title=fencing%3A unknown::No leader was deposed.%0Anpx harness replay runs/register/1\n',
    ]);
  });

  it('writes an annotation for a crossed threshold, and lists all thresholds in the summary', async () => {
    const thresholds = [
      { text: 'order_seconds:p(99)<0.2', value: 0.31, crossed: true },
      { text: 'leader_changes_total:count<=3', value: 1, crossed: false },
    ];
    const { run, ...rest } = smallInput({ good: smallResult() });
    const out = collectingOutput('');
    await createGithubReporter(rules, {}).report({ ...rest, run: { ...run, thresholds } }, out);
    expect(out.errors).toEqual([
      '::error title=threshold crossed::order_seconds:p(99)<0.2 was crossed: 0.31%0Anpx harness replay runs/register/1\n',
    ]);
    const lines = markdownReport({ ...rest, run: { ...run, thresholds } }).split('\n');
    expect(lines).toContain('✗ order\\_seconds:p(99)&lt;0.2 was crossed: 0.31');
    expect(lines).toContain('✓ leader\\_changes\\_total:count&lt;=3 held: 1');
  });

  it('appends the Markdown report to the summary of the step', async () => {
    const file = path.join(directory(), 'summary.md');
    const reporter = createGithubReporter(rules, { GITHUB_STEP_SUMMARY: file });
    await reporter.report(input, collectingOutput(''));
    await reporter.report(input, collectingOutput(''));
    expect(readFileSync(file, 'utf8')).toBe(`${markdownReport(input)}\n`.repeat(2));
  });

  it('does not let text from a node become another command', async () => {
    const out = collectingOutput('');
    await createGithubReporter(rules, {}).report(
      smallInput({ a: smallResult({ verdict: 'invalid', summary: 'x\n::set-env name=A::b' }) }),
      out,
    );
    expect(
      out.errors
        .join('')
        .split('\n')
        .filter((line) => line.startsWith('::')),
    ).toHaveLength(1);
  });
});

describe('the markdown reporter', () => {
  it('writes the verdict, each checker, the violations and the command that replays the run', async () => {
    const run = directory();
    await createMarkdownReporter(rules).report(input, collectingOutput(run));
    const lines = readFileSync(path.join(run, 'report.md'), 'utf8').split('\n');
    expect(lines[0]).toBe('## ✗ INVALID: register');
    expect(lines).toContain('| saga | ✗ invalid | 2 orders were half done, 100% wrong | things 1 |');
    expect(lines).toContain('- order \\| one');
    expect(lines).toContain('- and 2 more in verdict.json');
    expect(lines).toContain('npx harness replay runs/register/1');
  });

  it('does not let text from a node become an element, a mention, a link or a row', () => {
    const text = markdownReport(
      smallInput({ a: smallResult({ summary: `${hostile} @everyone [x](y) | z \n| forged | row |` }) }),
    );
    expect(text).not.toMatch(/<|@everyone|[^\\]\[|^\| forged/m);
  });
});
