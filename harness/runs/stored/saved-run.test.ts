import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { RunEvidence } from '../../../core/evidence/index.ts';
import type { Operation } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import { resolveForTest } from '../../config/test-support/index.ts';
import { registry } from '../../registry.ts';
import { runFiles } from './files.ts';
import { type FinishedRun, readRun, saveRun } from './saved-run.ts';

let directory = '';
beforeEach(() => {
  directory = realpathSync(mkdtempSync(path.join(tmpdir(), 'seamproof-run-')));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const history: readonly Operation[] = [
  { index: 0, time: 5, process: 0, type: 'invoke', f: 'write', value: 1, key: 'r-1' },
  { index: 1, time: 9, process: 0, type: 'ok', f: 'write', value: 1, key: 'r-1' },
];
const signals = [{ time: 7, node: 'order-1', name: 'leader_token', value: 3 }];

function finishedRun(evidence: Partial<RunEvidence> = {}): FinishedRun {
  return {
    config: resolveForTest({ flags: { workload: 'registers' } }),
    report: {
      verdict: { schemaVersion: 1, verdict: 'unknown', summary: 'Nothing was shown.', checkers: {} },
      run: {
        name: 'registers-none',
        startedAtIso: '2026-01-02T03:04:05.678Z',
        durationMs: 1_000,
        seed: 1,
        argv: ['test'],
        replayCommand: 'harness test --seed 1',
        versions: { node: 'v20' },
        runDirectory: directory,
        nemeses: ['none'],
        workload: 'registers',
        target: 'reference',
        stats: { ops: { write: { ok: 1, fail: 0, info: 0 } }, opsPerSecond: 1, missed: 3 },
        thresholds: [],
        remarks: ['order-3 ended by itself (SIGKILL)'],
        exitCode: 2,
      },
      evidence: {
        nodes: [{ name: 'order-1', role: 'order' }],
        history,
        traffic: [],
        logs: [{ node: 'order-1', event: 'leader.elected', fields: { token: 3 }, line: '{"event":"leader.elected"}' }],
        faults: [
          {
            id: 'pause-1',
            nemesis: 'pause',
            targets: ['order-1'],
            startedAt: 1,
            healedAt: 2,
            proofs: [{ claim: 'paused', holds: true }],
            facts: {},
          },
        ],
        windows: [{ name: 'clean-before', from: 0, to: 9 }],
        signals,
        ledger: { orders: [], payments: [], stock: [], events: [], cells: [], readQuorum: 2 },
        replicas: ['replica-1'],
        workload: 'registers',
        nemeses: ['none'],
        ...evidence,
      },
    },
  };
}

/** Writes the files that are written during a run. */
function append(): void {
  const lines = (values: readonly unknown[]) => values.map((value) => `${JSON.stringify(value)}\n`).join('');
  writeFileSync(path.join(directory, runFiles.history), lines(history));
  writeFileSync(path.join(directory, runFiles.signals), lines(signals));
}

/** Samples that were read share their times and names, so they are compared by their properties. */
function withPlainSignals(run: FinishedRun): FinishedRun {
  const plain = run.report.evidence.signals.map(({ time, node, name, value }) => ({
    time,
    node,
    name,
    ...defined({ value }),
  }));
  return { ...run, report: { ...run.report, evidence: { ...run.report.evidence, signals: plain } } };
}

describe('a finished run', () => {
  it('is read back as it was saved', async () => {
    append();
    const saved = finishedRun();
    await saveRun(saved);
    expect(withPlainSignals(await readRun(directory, registry))).toEqual(saved);
  });

  it('is read back with its large files compressed, as a long run writes them', async () => {
    append();
    const saved = finishedRun();
    await saveRun(saved);
    const file = path.join(directory, runFiles.signals);
    writeFileSync(`${file}.gz`, gzipSync(readFileSync(file)));
    rmSync(file);
    expect(withPlainSignals(await readRun(directory, registry))).toEqual(saved);
  });

  it('has no final state when the final reads failed', async () => {
    append();
    const { ledger: _, ...evidence } = finishedRun().report.evidence;
    const saved = { ...finishedRun(), report: { ...finishedRun().report, evidence } };
    await saveRun(saved);
    expect((await readRun(directory, registry)).report.evidence).not.toHaveProperty('ledger');
  });

  it('reports its new directory after it was moved', async () => {
    append();
    const saved = finishedRun();
    await saveRun(saved);
    const text = readFileSync(path.join(directory, runFiles.run), 'utf8').replaceAll(directory, '/elsewhere');
    writeFileSync(path.join(directory, runFiles.run), text);
    expect((await readRun(directory, registry)).report.run.runDirectory).toBe(directory);
  });

  it('has its format in each file that is read alone', async () => {
    const effects = { horizonMs: 1, customers: [], findings: [], compared: [], summed: [], doubts: [] };
    append();
    await saveRun(finishedRun({ effects }));
    for (const name of [runFiles.run, runFiles.effects])
      expect(JSON.parse(readFileSync(path.join(directory, name), 'utf8'))).toMatchObject({ schemaVersion: 2 });
    expect((await readRun(directory, registry)).report.evidence.effects).toEqual(effects);
  });

  it('of format 1 is migrated', async () => {
    append();
    await saveRun(finishedRun());
    const file = path.join(directory, runFiles.run);
    const { config, summary, evidence } = JSON.parse(readFileSync(file, 'utf8')) as Record<string, object>;
    const lacking = { summary: { ...summary, remarks: undefined }, evidence: { ...evidence, nodes: undefined } };
    writeFileSync(file, JSON.stringify({ schemaVersion: 1, config, ...lacking }));
    const { report } = await readRun(directory, registry);
    expect(report.run.remarks).toEqual([]);
    expect(report.evidence.nodes).toContainEqual({ name: 'order-1', role: 'order' });
  });

  it('is found through a link', async () => {
    append();
    const saved = finishedRun();
    await saveRun(saved);
    symlinkSync(directory, `${directory}-latest`);
    try {
      expect(withPlainSignals(await readRun(`${directory}-latest`, registry))).toEqual(saved);
    } finally {
      rmSync(`${directory}-latest`);
    }
  });

  it('that does not exist has an error of its own', async () => {
    await expect(readRun(directory, registry)).rejects.toMatchObject({ problem: { code: 'run-not-found' } });
  });

  it.each([
    ['of a later format', runFiles.effects, '{"schemaVersion":3}'],
    ['with an incomplete verdict', runFiles.verdict, '{"verdict":'],
    ['with an invalid history', runFiles.history, '{"index":7}\n{"index":8}\n'],
  ])('%s is refused, never read in part', async (_, file, text) => {
    append();
    await saveRun(finishedRun());
    writeFileSync(path.join(directory, file), text);
    await expect(readRun(directory, registry)).rejects.toMatchObject({ problem: { code: 'run-unreadable' } });
  });
});
