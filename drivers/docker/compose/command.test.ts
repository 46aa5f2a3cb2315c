import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { requireCompose } from './command.ts';

it('says whether the command or its plugin is missing, and what needs neither', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-path-'));
  vi.stubEnv('PATH', directory);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  });
  const advice = expect.stringContaining('--driver local');
  await expect(requireCompose()).rejects.toMatchObject({ message: 'there is no command `docker`', advice });
  writeFileSync(path.join(directory, 'docker'), '#!/bin/sh\nexit 1\n', { mode: 0o755 });
  await expect(requireCompose()).rejects.toMatchObject({ message: expect.stringContaining('no plugin'), advice });
});
