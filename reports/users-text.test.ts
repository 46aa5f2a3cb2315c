/**
 * Every reporter gets text that would harm a reader of a terminal, a CI log, a file or a page. A new reporter is tested
 * here by itself.
 */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { registry } from '../harness/registry.ts';
import { collectingOutput, historyOf, operation, smallInput, smallResult } from './test-support/small.ts';
import type { ReportInput } from './types.ts';

const commands = '::error::forged\n  ::set-env name=A::b\n##[error]forged ##vso[task.complete]forged';
const markup = '[a](b) ![a](b) @everyone #1 https://a.example <b>';
const text = `${commands}\n\u001b[2J\r\u0000\u007f\u009b31m \u202e\u2066\u200b\u{e0041}\u2028 ${markup}`;

/** Users' text in every place where a run can have it. */
function harmfulInput(): ReportInput {
  const result = smallResult({
    verdict: 'invalid',
    question: text,
    summary: text,
    examined: { [text]: 1 },
    evidence: [
      {
        kind: 'violation',
        summary: text,
        operations: [0, 1],
        logLines: [{ node: text, line: text }],
        data: { [text]: text },
      },
    ],
  });
  const history = historyOf(
    operation(0, 1, 2, 'fail', { f: text, key: text, value: text, error: { code: 'timeout', message: text } }),
  );
  const run = {
    name: text,
    argv: [text],
    replayCommand: text,
    versions: { [text]: text },
    nemeses: [text],
    workload: text,
    bug: text,
    stats: { ops: { [text]: { ok: 1, fail: 1, info: 1 } }, opsPerSecond: 1, missed: 1 },
    thresholds: [{ text, value: 1, crossed: true }],
    remarks: [text],
  };
  const entries = [{ name: text, nemesis: text, seam: text, state: 'does not apply', why: text, faults: [] }] as const;
  const input = smallInput(
    { [text]: result, unknown: smallResult({ ...result, verdict: 'unknown' }) },
    { run, evidence: { history, coverage: { entries, isAll: true, scope: [text] } } },
  );
  return { ...input, verdict: { ...input.verdict, summary: text, notExercised: { [text]: result } } };
}

describe('users’ text', () => {
  it.each(registry.reporters)('stays text in what the $name reporter prints and writes', async ({ load }) => {
    const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-text-'));
    onTestFinished(() => {
      vi.unstubAllEnvs();
      rmSync(directory, { recursive: true });
    });
    vi.stubEnv('GITHUB_STEP_SUMMARY', path.join(directory, 'summary.md'));
    const out = collectingOutput(directory);
    await (await load()).report(harmfulInput(), out);
    const printed = [...out.printed, ...out.errors].join('');
    const files = readdirSync(directory).map((name) => ({
      name,
      content: readFileSync(path.join(directory, name), 'utf8'),
    }));

    expect(printed + files.map(({ content }) => content).join('')).toContain('forged');
    expect(printed).not.toMatch(/^\s*::(?!error title=|warning title=)|##\w*\[/m);
    for (const content of [printed, ...files.map((file) => file.content)]) {
      expect(content).not.toMatch(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}]/u);
    }
    for (const { content } of files.filter(({ name }) => name.endsWith('.md'))) {
      const prose = content.replace(/^```sh\n.*\n```$/m, '');
      expect(prose).not.toMatch(/[^\\]\[|@(?!&#8203;)|[^&]#(?=\d)|:\/\/|<b>/);
    }
  });
});
