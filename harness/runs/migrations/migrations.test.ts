import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { noEvidence } from '../../../core/evidence/run.ts';
import { registry } from '../../registry.ts';
import { versioned } from './format.ts';
import {
  firstSettingsIn,
  keptSettingsIn,
  logIn,
  migrationOf,
  readEffects,
  readExploration,
  settingsIn,
} from './index.ts';

const directory = mkdtempSync(path.join(tmpdir(), 'seamproof-format-'));
afterAll(() => rmSync(directory, { recursive: true }));
const write = (name: string, content: object): void =>
  writeFileSync(path.join(directory, name), JSON.stringify(content));
const format1 = migrationOf({ schemaVersion: 1 }, directory);

it('gives settings of format 1 what they lack, and keeps what they have', () => {
  const stored = { config: { target: '/shop/till.ts' }, summary: { remarks: ['slow'], stats: {} } };
  expect(settingsIn({ schemaVersion: 1, ...stored }, directory)).toMatchObject({
    workingDirectory: process.cwd(),
    summary: { target: 'till', remarks: ['slow'], thresholds: [], stats: { missed: 0 } },
  });
  expect(settingsIn(versioned(stored), directory)).toEqual({ schemaVersion: 2, ...stored });
});

it('gives the first release its nodes, its target and the steps of its effects', () => {
  const { nodes: _, ...stored } = {
    ...noEvidence,
    workload: 'orders',
    replicas: ['replica-1'],
    fenceRefusal: { status: 409 },
  };
  expect(format1.evidence(stored as never)).toMatchObject({
    nodes: [{ name: 'replica-1', role: 'replica' }],
    target: { fenceRefusal: { status: 409 } },
  });
  const conventions = { ...registry.conventions, stepOf: (route: string) => route.slice(1) };
  const steps = [{ kind: 'effect' }, { kind: 'effect', step: 'own' }, {}].map(
    (record) => format1.request({ path: '/capture', ...record } as TrafficRecord, conventions).step,
  );
  expect(steps).toEqual(['capture', 'own', undefined]);
});

it.each([
  [{ point: 'write', successor: { at: 2e9 } }, true],
  [{ point: 'write', successor: { at: 2e9 }, hadClaim: false }, false],
  [{ point: 'write', successor: { at: 5e8 } }, undefined],
  [{ point: 'claim', successor: { at: 2e9 } }, undefined],
])('takes only the wait of a successor for a claim: %j', (given, hadClaim) => {
  const request = { at: 0, name: 'UPDATE jobs', to: 'db' };
  const facts = {
    ...{ node: 'worker-1', role: 'worker', held: request, place: '', places: [], customers: [], ...given },
    ...{ pausedAt: 0, resumedAt: 3e9, staleWrite: { fate: 'applied' }, work: [] },
    successor: { node: 'worker-2', how: 'took over', request, ...given.successor },
  };
  const fault = { id: 'pause-leader-1', nemesis: 'pause-leader', targets: [], startedAt: 0, proofs: [], facts };
  const { faults } = format1.evidence({ ...noEvidence, workload: 'command', faults: [fault] });
  expect(faults[0]?.facts['hadClaim']).toBe(hadClaim);
});

it('tells what an ending without a fix harms, in the result and in the log', () => {
  const table = 'pay.example/charges';
  const lines = { with: ['audit n=1', `${table} cents=900`], without: [], brief: { outside: [table] } };
  const ending = { kind: 'doubled', summary: `${table} is there twice`, ...lines };
  const migrated = { ...ending, harm: 'money', harmed: { table, is: 'doubled', of: 'other' } };
  const withFix = { ...ending, fix: 'idempotency-key' };
  write('exploration.json', { trials: [], endings: [ending, withFix] });
  expect(readExploration(directory)?.endings).toEqual([migrated, withFix]);
  expect(logIn(directory, [{}, { is: 'began' }, { is: 'observed', ending }])[1]).toMatchObject({ ending: migrated });
  write('exploration.json', versioned({ trials: [], endings: [ending] }));
  expect(readExploration(directory)).toEqual({ trials: [], endings: [ending] });
});

it.each([
  ['settings', () => settingsIn({ schemaVersion: 3 }, directory)],
  ['a log', () => logIn(directory, [{ schemaVersion: 3 }])],
  ['an exploration', () => readExploration(directory)],
  ['effects', () => readEffects(directory)],
])('refuses %s of a later format, and says to upgrade', (_, read) => {
  for (const name of ['exploration.json', 'effects.json']) write(name, { schemaVersion: 3 });
  const problem = { happened: expect.stringContaining('has format 3'), advice: expect.stringContaining('upgrade') };
  expect(read).toThrow(expect.objectContaining({ problem: expect.objectContaining(problem) }));
});

it('makes the options of an exploration a part of its settings, without those of a load', () => {
  const run = path.join(directory, 'killed');
  mkdirSync(run);
  const config = { target: 'reference', thresholds: ['x:p(99)<1'], rate: 5 };
  const ofSystem = { hasNoTargetFile: true, start: ['./serve'], command: ['sh', 'order.sh'], reset: './reset.sh' };
  const options = {
    ...ofSystem,
    only: ['lost'],
    skip: [],
    ages: false,
    allowWrites: false,
    shard: { index: 1, of: 2 },
  };
  writeFileSync(path.join(run, 'trials.jsonl'), `${JSON.stringify({ config, options })}\n{"is":"began"}\n`);
  const expected = {
    ...{ target: 'reference', isExploration: true, isTimeOpen: true, thresholds: [], repeat: 1, ages: false },
    ...{ command: ofSystem.command, reset: './reset.sh', discovery: { start: ['./serve'] } },
    ...{ only: ['lost'], shard: options.shard },
  };
  expect(firstSettingsIn(run)).toEqual({ config: expected, workingDirectory: process.cwd() });
  expect(keptSettingsIn({ config, options })).toEqual({ config: expected });
});
