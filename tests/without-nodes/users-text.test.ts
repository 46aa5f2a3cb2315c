/**
 * Text in a history or in the name of its file can't act on a terminal or a CI system, and can't pass for words of the
 * harness.
 */
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { type FinishedRun, runHarness, temporaryDirectory } from '../test-support/whole-run.ts';

const harmful = '::error::forged\u001b[2J\u001b[32m\r\u009b\u202e\u200b##[error]##vso[a]\n::error::forged\n✓ VALID';
/** Has no spaces, because `runHarness` splits its line at them. */
const fileName = harmful.replaceAll(' ', '_');

let directory: ReturnType<typeof temporaryDirectory>;
beforeEach(() => {
  directory = temporaryDirectory();
});
afterEach(() => directory.remove());

/** Writes a history in which a read returns a value that was never written, or that belongs to a failed write. */
function writeHistory(writeEnds: 'ok' | 'fail'): void {
  const lines = [
    { process: harmful, type: 'invoke', f: 'write', value: harmful },
    { process: harmful, type: writeEnds, f: 'write', value: harmful, error: harmful },
    { process: 'reader', type: 'invoke', f: 'read', value: null },
    { process: 'reader', type: 'ok', f: 'read', value: writeEnds === 'ok' ? `${harmful}!` : harmful },
  ];
  const text = lines.map((line) => `${JSON.stringify({ ...line, key: harmful })}\n`).join('');
  writeFileSync(path.join(directory.path, fileName), text);
}

function expectOnlyText({ stdout, stderr }: FinishedRun): void {
  for (const printed of [stdout, stderr]) {
    expect(printed).not.toMatch(/(?!\n)[\p{Cc}\p{Cf}]/u);
    expect(printed).not.toMatch(/^\s*::|##\w*\[|^✓/m);
  }
}

describe('harness check', () => {
  it.each(['ok', 'fail'] as const)(
    'shows values, keys, clients and the file as text, after a write that ended with %s',
    async (ends) => {
      writeHistory(ends);
      const run = await runHarness(directory.path, `check ${fileName}`);
      expect(run.code).toBe(1);
      expect(run.stdout).toContain('forged\\u001b[2J');
      expect(run.stderr).toContain('forged\\u001b[2J');
      expectOnlyText(run);
    },
  );

  it('uses its own colours, and none of the history', async () => {
    writeHistory('ok');
    const run = await runHarness(directory.path, `check ${fileName}`, { FORCE_COLOR: '1' });
    expect(run.stdout).toMatch(/^\u001b\[31m✗ INVALID\u001b\[39m /);
    expect(run.stdout).not.toContain('\u001b[32m');
    expectOnlyText({ ...run, stdout: run.stdout.replaceAll(/\u001b\[(?:1|2|22|31|39)m/g, '') });
  });

  it('prints JSON with the same values', async () => {
    writeHistory('ok');
    const run = await runHarness(directory.path, `check ${fileName} --json`);
    expect(JSON.parse(run.stdout)).toMatchObject({ file: fileName, evidence: { key: harmful, allowed: [harmful] } });
    expectOnlyText(run);
  });

  it('shows them as text in error messages', async () => {
    writeFileSync(
      path.join(directory.path, 'broken.jsonl'),
      `${JSON.stringify({ process: 0, type: 'invoke', f: harmful, value: 1 })}\n`,
    );
    const run = await runHarness(directory.path, 'check broken.jsonl');
    expect(run).toMatchObject({ code: 64, stderr: expect.stringContaining('forged\\u001b[2J') });
    expectOnlyText(run);
  });
});
