/** What a finding prints as a test, pasted into a project of a user. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { runHarness, temporaryDirectory } from './test-support/whole-run.ts';

const root = path.resolve(import.meta.dirname, '..');

it('prints a test that fails until the mistake is repaired', async () => {
  const project = temporaryDirectory();
  onTestFinished(() => project.remove());
  const at = (file: string) => path.join(project.path, file);
  cpSync(path.join(root, 'tests/unread-link'), project.path, { recursive: true });
  for (const folder of ['node_modules', 'tests']) mkdirSync(at(folder));
  symlinkSync(root, at('node_modules/seamproof'));
  symlinkSync(path.join(root, 'node_modules/vitest'), at('node_modules/vitest'));

  const line = 'explore --target target.ts --target-option RESEND=reset --only turn --fail-fast --verbose';
  const { stdout } = await runHarness(project.path, line);
  // All that is indented more than its heading.
  const [, , pasted = stdout] = /^( *)The same as a test:\n((?:\1 .*\n|\n)+)/m.exec(stdout) ?? [];
  writeFileSync(at('tests/found.test.ts'), pasted);
  const vitest = () =>
    execa('node', ['node_modules/vitest/vitest.mjs', 'run'], { cwd: project.path, reject: false, all: true });
  const broken = await vitest();
  expect([broken.exitCode, broken.all]).toEqual([1, expect.stringContaining('is there twice')]);

  writeFileSync(at('service.mjs'), readFileSync(at('service.mjs'), 'utf8').replace('=== RESEND', '=== null'));
  const repaired = await vitest();
  expect(repaired.exitCode, repaired.all).toBe(0);
});
