/** Calculates the earliest time at which a violation could be noticed: when all events that show it had happened. */

import type { CheckResult, Evidence } from '../../../../../core/history/index.ts';
import type { ReportInput } from '../../../../../reports/index.ts';

/**
 * For each checker that found a violation: milliseconds from the start of the load until its first violation could be
 * noticed. `null` when that was only possible at the end, because the violation depends on the final state or on
 * something without a time.
 */
export function detectionTimes({
  run,
  verdict,
  evidence,
}: Pick<ReportInput, 'verdict' | 'evidence'> & { readonly run: Pick<ReportInput['run'], 'startedAtIso'> }): Readonly<
  Record<string, number | null>
> {
  const loadBeganNs = evidence.windows.find(({ name }) => name === 'warm-up')?.from ?? 0;
  const startedAtMs = Date.parse(run.startedAtIso);
  const times: Times = {
    operations: evidence.history.map(({ time }) => time),
    trafficEnds: new Map(evidence.traffic.map(({ id, endedAt }) => [id, endedAt])),
    // The time comes from the clock of the node that printed the line. That is precise enough for a report.
    lines: new Map(
      evidence.logs.flatMap(({ line, wallMs }) => (wallMs === undefined ? [] : [[line, (wallMs - startedAtMs) * 1e6]])),
    ),
  };
  const broken = Object.entries(verdict.checkers).filter(([, result]) => result.verdict === 'invalid');
  return Object.fromEntries(
    broken.map(([name, result]) => {
      const atNs = firstViolationNs(result, times);
      return [name, atNs === undefined ? null : Math.max(0, (atNs - loadBeganNs) / 1e6)];
    }),
  );
}

/** In nanoseconds since the run began. */
interface Times {
  readonly operations: readonly number[];
  readonly trafficEnds: ReadonlyMap<number, number>;
  readonly lines: ReadonlyMap<string, number>;
}

function firstViolationNs({ evidence }: CheckResult, times: Times): number | undefined {
  const found = evidence.flatMap((one) => (one.kind === 'violation' ? (completeAtNs(one, times) ?? []) : []));
  return found.length === 0 ? undefined : Math.min(...found);
}

/** The time of the last event that shows the violation. `undefined` when the time of any of them is unknown. */
function completeAtNs({ operations = [], traffic = [], logLines = [] }: Evidence, times: Times): number | undefined {
  const parts = [
    ...operations.map((index) => times.operations[index]),
    ...traffic.map((id) => times.trafficEnds.get(id)),
    ...logLines.map(({ line }) => times.lines.get(line)),
  ];
  const known = parts.filter((time) => time !== undefined);
  return known.length === 0 || known.length < parts.length ? undefined : Math.max(...known);
}
