import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadRules, registry } from '../../harness/registry.ts';
import { fixtureInput } from '../test-support/fixture.ts';
import { collectingOutput, smallInput, smallResult } from '../test-support/small.ts';
import { runEntry, runEntrySchema } from './entry.ts';

const rules = await loadRules();

it('says in one line what a run showed, and how it did', () => {
  const entry = runEntry(fixtureInput({ seed: 1, outcome: 'invalid', seconds: 60, ratePerSecond: 20 }), rules);
  expect(runEntrySchema.parse(JSON.parse(JSON.stringify(entry)))).toEqual(entry);
  expect(entry).toMatchObject({
    verdict: 'invalid',
    violations: 1,
    faults: 2,
    bug: 'fence-one-replica-skips',
    nemeses: ['pause-leader', 'retry-storm'],
  });
  expect(entry.headline).toMatch(/^replica-2 answered 200/);
  expect(entry.served).toBeGreaterThan(0.9);
  expect(entry.p99Ms).toBeGreaterThan(1);
});

it('takes the share of served operations from the verdict if the operations were not read', () => {
  const availability = smallResult({ examined: { invoked: 10, ok: 6, served: 9 } });
  expect(runEntry(smallInput({ availability }), rules)).toMatchObject({ served: 0.9, p99Ms: null });
  expect(runEntry(smallInput({ a: smallResult() }), rules)).toMatchObject({ served: null });
});

it('is added to the trend as a line of its own', async () => {
  const directory = await mkdtemp(path.join(tmpdir(), 'trend-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const reporter = await registry.reporters.find(({ name }) => name === 'trend')?.load();
  for (const seed of [1, 2])
    await reporter?.report(smallInput({ a: smallResult() }, { run: { seed } }), collectingOutput(directory));
  const lines = readFileSync(path.join(directory, 'trend.jsonl'), 'utf8').trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line).seed)).toEqual([1, 2]);
});
