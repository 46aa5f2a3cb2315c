import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { registry } from '../harness/registry.ts';
import { runReporters } from './index.ts';
import { collectingOutput, smallInput, smallResult } from './test-support/small.ts';

const { reporters } = registry;

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'reports-'));
});
afterEach(() => rm(directory, { recursive: true }));

describe('runReporters', () => {
  const input = smallInput({ register: smallResult() });

  it('runs the reporters in order, and writes files into the run directory', async () => {
    const out = collectingOutput(directory);
    expect(await runReporters(reporters, ['list', 'json', 'junit', 'html'], input, out)).toEqual([]);
    expect(out.errors).toEqual([]);
    expect(out.printed[0]).toContain('VALID');
    expect(JSON.parse(out.printed[1] ?? '')).toMatchObject({ schemaVersion: 1, verdict: 'valid' });
    expect(await readFile(path.join(directory, 'junit.xml'), 'utf8')).toContain('<testsuites');
    expect(await readFile(path.join(directory, 'report.html'), 'utf8')).toMatch(/^<!doctype html>/);
  });

  it('reports a reporter that throws, still runs the others, and does not change the verdict', async () => {
    const out = collectingOutput(path.join(directory, 'does-not-exist'));
    const before = structuredClone(input.verdict);
    const failures = await runReporters(reporters, ['junit', 'list'], input, out);
    expect(failures.map(({ reporter }) => reporter)).toEqual(['junit']);
    expect(out.errors.join('')).toMatch(/junit reporter failed.*ENOENT/);
    expect(out.printed.join('')).toContain('VALID');
    expect(input.verdict).toEqual(before);
  });

  it('lists all reporters if a name is unknown', async () => {
    const out = collectingOutput(directory);
    const [failure] = await runReporters(reporters, ['toString'], input, out);
    expect(failure?.message).toContain(reporters.map(({ name }) => name).join(', '));
  });

  it('does not throw if standard error is closed', async () => {
    const out = {
      ...collectingOutput(directory),
      stderr: () => {
        throw new Error('EPIPE');
      },
    };
    expect(await runReporters(reporters, ['nothing', 'nothing'], input, out)).toHaveLength(2);
  });
});

describe('the registry', () => {
  it('gives every reporter the name that the reporter has itself', async () => {
    for (const { name, load } of reporters) expect((await load()).name).toBe(name);
  });
});
