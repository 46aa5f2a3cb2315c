import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { atCharge, built, lineOfCharge } from './support/dumped-lines.ts';
import { patient } from './support/project.ts';

it.runIf(hasOwnNetworksAnd('go'))(
  'names the line of a stripped Go binary, whose end is no crash',
  patient,
  async () => {
    const project = await built('lines-go');
    const { code, stdout, stderr } = await project.run(atCharge);
    expect(code, stderr).toBe(1);
    expect(stdout).toContain(lineOfCharge(project, 'main.go'));
    expect(stdout + stderr).not.toMatch(/SIGABRT|crash|ended by itself/);
    expect(readFileSync(project.file('runs/latest/copy-1/logs/api.log'), 'utf8')).not.toContain('goroutine');
  },
);
