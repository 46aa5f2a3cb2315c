/**
 * The smallest input that a reporter accepts, for tests that change a few fields of it, and an output that collects
 * what the command would print.
 */

import type { GoldenEvidence } from '../../checkers/test-support/evidence.ts';
import type { CheckResult, Operation } from '../../core/history/index.ts';
import { mergeVerdicts } from '../../core/history/index.ts';
import { escapeOutput } from '../text/escape.ts';
import type { ReportInput, ReportOutput, RunSummary } from '../types.ts';

/** Text that a hostile node could write to its log. */
export const hostile =
  '</script><script>alert(1)</script><img src=x onerror=alert(2)>\u0000\u001b[31m]]>&"\'<!-- \ud800 \u202e';

export function smallEvidence(overrides: Partial<GoldenEvidence> = {}): GoldenEvidence {
  return {
    history: [],
    traffic: [],
    logs: [],
    faults: [],
    windows: [],
    signals: [],
    nodes: [],
    replicas: [],
    workload: 'register',
    nemeses: [],
    ...overrides,
  };
}

export function smallResult(overrides: Partial<CheckResult> = {}): CheckResult {
  return {
    verdict: 'valid',
    question: 'Does it hold?',
    summary: 'It held.',
    examined: { things: 1 },
    evidence: [],
    ...overrides,
  };
}

export function smallInput(
  checkers: Readonly<Record<string, CheckResult>>,
  overrides: { readonly run?: Partial<RunSummary>; readonly evidence?: Partial<GoldenEvidence> } = {},
): ReportInput {
  const verdict = mergeVerdicts(Object.values(checkers).map((one) => one.verdict));
  return {
    verdict: { schemaVersion: 1, verdict, summary: `The run is ${verdict}.`, checkers },
    evidence: smallEvidence(overrides.evidence),
    run: {
      name: 'register',
      startedAtIso: '2026-03-14T09:26:53.000Z',
      durationMs: 1500,
      seed: 7,
      argv: ['test'],
      replayCommand: 'npx harness replay runs/register/1',
      versions: {},
      runDirectory: 'runs/register/1',
      nemeses: [],
      workload: 'register',
      stats: { ops: {}, opsPerSecond: 0, missed: 0 },
      thresholds: [],
      remarks: [],
      exitCode: { valid: 0, invalid: 1, unknown: 2 }[verdict],
      ...overrides.run,
    },
  };
}

/** The invocation and the completion of one operation. */
export function operation(
  process: number,
  startNs: number,
  endNs: number,
  type: 'ok' | 'fail' | 'info',
  more: Partial<Operation> = {},
): readonly Omit<Operation, 'index'>[] {
  const common = { process, f: 'read', value: null, ...more };
  return [
    { ...common, time: startNs, type: 'invoke' },
    { ...common, time: endNs, type },
  ];
}

export function historyOf(...calls: readonly (readonly Omit<Operation, 'index'>[])[]): readonly Operation[] {
  return calls
    .flat()
    .sort((a, b) => a.time - b.time)
    .map((operation, index) => ({ index, ...operation }));
}

export interface CollectedOutput extends ReportOutput {
  readonly printed: string[];
  readonly errors: string[];
}

export function collectingOutput(runDirectory: string): CollectedOutput {
  const printed: string[] = [];
  const errors: string[] = [];
  return {
    runDirectory,
    runsDirectory: runDirectory,
    colour: false,
    printed,
    errors,
    stdout: (text) => void printed.push(escapeOutput(text)),
    stderr: (text) => void errors.push(escapeOutput(text)),
  };
}
