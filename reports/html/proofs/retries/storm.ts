/**
 * A retry storm over time, as the callee's proxies recorded it: first attempts F, retries R, goodput G and
 * amplification. It also compares the retries in each budget window τ with what the budget allows. If the run has a
 * control (the same storm with unlimited retries), the control's times are shifted so that both stalls begin together.
 */

import type { FaultRecord, RunEvidence } from '../../../../core/evidence/index.ts';
import { type FactsOf, isFault, nodesOfRole } from '../../../../core/evidence/index.ts';
import { retryStorm } from '../../../../core/evidence/retries.ts';
import { maxOf } from '../../../../core/util/extremes.ts';
import { axisBetween, binOf, binStarts, round, second, type TimeAxis } from '../../../aggregate/axis.ts';
import type { Table } from '../../../aggregate/table.ts';

export type StormFigures = FactsOf<typeof retryStorm>;

export type StormColumn =
  | 'from'
  | 'to'
  | 'first'
  | 'retries'
  | 'goodput'
  | 'amplification'
  | 'windowRetries'
  | 'windowAllowed'
  | 'controlCalls'
  | 'controlGoodput'
  | 'controlAmplification';

export interface StormOverTime {
  readonly faultId: string;
  readonly facts: StormFigures;
  readonly axis: TimeAxis;
  readonly table: Table<StormColumn>;
  /** The seeded bug that the control ran with. `undefined` without a control. */
  readonly controlBug: string | undefined;
}

const maxBins = 200;

/** Leaves out storms with incomplete facts, because they can't be drawn. */
export function stormsOverTime(evidence: RunEvidence): readonly StormOverTime[] {
  const stormsIn = (faults: readonly FaultRecord[]) =>
    faults.flatMap((fault) => {
      return isFault(fault, retryStorm) ? [{ faultId: fault.id, facts: fault.facts }] : [];
    });
  const { control } = evidence;
  const controls = control === undefined ? [] : stormsIn(control.faults);
  return stormsIn(evidence.faults).flatMap(({ faultId, facts }) => {
    const axis = axisOf(evidence, facts);
    if (axis === undefined) return [];
    const own = countRequests(evidence, facts, axis, 0);
    const controlStorm = controls.find((one) => one.faultId === faultId) ?? controls[0];
    const controlCounts =
      control === undefined || controlStorm === undefined
        ? undefined
        : countRequests(
            { traffic: control.traffic, nodes: evidence.nodes },
            facts,
            axis,
            facts.stallStartedAt - controlStorm.facts.stallStartedAt,
          );
    return [
      {
        faultId,
        facts,
        axis,
        table: tableOf(facts, axis, own, controlCounts),
        controlBug: controlCounts === undefined ? undefined : control?.bug,
      },
    ];
  });
}

/** From the clean window before the faults to the end of the load. */
function axisOf({ windows }: RunEvidence, facts: StormFigures): TimeAxis | undefined {
  const from = windows.find(({ name }) => name === 'clean-before')?.from ?? facts.stallStartedAt - 10 * second;
  const to = maxOf([
    facts.stallEndedAt,
    ...windows.filter(({ name }) => name === 'faults' || name === 'clean-after').map((one) => one.to),
  ]);
  return to > from ? axisBetween(from, to, maxBins) : undefined;
}

interface Counts {
  readonly first: Float64Array;
  readonly retries: Float64Array;
  readonly successes: Float64Array;
}

function countRequests(
  { traffic, nodes }: Pick<RunEvidence, 'traffic' | 'nodes'>,
  { edge }: StormFigures,
  axis: TimeAxis,
  shiftNs: number,
): Counts {
  const [callers, callees] = [nodesOfRole({ nodes }, edge.fromRole), nodesOfRole({ nodes }, edge.toRole)];
  const counts = {
    first: new Float64Array(axis.binCount),
    retries: new Float64Array(axis.binCount),
    successes: new Float64Array(axis.binCount),
  };
  const add = (column: Float64Array, timeNs: number): void => {
    // `binOf` would put earlier requests into the first bin, which would look like a peak.
    if (timeNs < axis.fromNs || timeNs >= axis.toNs) return;
    const bin = binOf(axis, timeNs);
    column[bin] = (column[bin] ?? 0) + 1;
  };
  for (const {
    kind,
    from,
    to,
    attempt,
    round: earlierRounds,
    receivedAt,
    respondedAt,
    status,
    outcome,
    faults,
  } of traffic) {
    if (kind !== 'effect' || !callers.has(from) || !callees.has(to) || faults.includes('copy')) continue;
    add((attempt ?? 1) > 1 || (earlierRounds ?? 0) > 0 ? counts.retries : counts.first, receivedAt + shiftNs);
    if (outcome === 'completed' && status === 200 && respondedAt !== undefined)
      add(counts.successes, respondedAt + shiftNs);
  }
  return counts;
}

function tableOf(facts: StormFigures, axis: TimeAxis, own: Counts, control: Counts | undefined): Table<StormColumn> {
  const from = binStarts(axis);
  const windowBins = Math.max(1, Math.round(facts.budgetWindowMs / 1000 / axis.binSeconds));
  const floor = (facts.clientProcesses * facts.budgetFloorPerSecond * facts.budgetWindowMs) / 1000;
  const firstOfWindow = runningSum(own.first, windowBins);
  const rate = (column: Float64Array): readonly number[] =>
    Array.from(column, (count) => round(count / axis.binSeconds));
  const calls =
    control === undefined ? undefined : control.first.map((count, bin) => count + (control.retries[bin] ?? 0));
  const absent = (): readonly null[] => from.map(() => null);
  return {
    from,
    to: from.map((at) => round(at + axis.binSeconds)),
    first: rate(own.first),
    retries: rate(own.retries),
    goodput: rate(own.successes),
    amplification: amplificationOf(own),
    windowRetries: Array.from(runningSum(own.retries, windowBins)),
    windowAllowed: allowedRetries(own, firstOfWindow, windowBins, (firsts) =>
      round(facts.budgetShare * firsts + floor + 1),
    ),
    controlCalls: calls === undefined ? absent() : rate(calls),
    controlGoodput: control === undefined ? absent() : rate(control.successes),
    controlAmplification: control === undefined ? absent() : amplificationOf(control),
  };
}

/**
 * The retries that the budget allows within its window. A caller checks the budget only when it sends a retry. So while
 * there are no retries, the allowance never falls: earlier retries stay allowed even if fewer first attempts follow. It
 * is `null` until the chart covers a whole window, because the requests before the chart aren't counted.
 */
function allowedRetries(
  { retries }: Counts,
  firstOfWindow: Float64Array,
  windowBins: number,
  allowedFor: (firsts: number) => number,
): readonly (number | null)[] {
  let allowed: number | null = null;
  return Array.from(firstOfWindow, (firsts, bin) => {
    if (bin < windowBins - 1) return null;
    const hasRetries = (retries[bin] ?? 0) > 0;
    const allowedNow = allowedFor(firsts);
    allowed = allowed === null || hasRetries ? allowedNow : Math.max(allowed, allowedNow);
    return allowed;
  });
}

/** Requests for each first attempt. `null` in bins without a first attempt. */
function amplificationOf({ first, retries }: Counts): readonly (number | null)[] {
  return Array.from(first, (count, bin) => (count === 0 ? null : round((count + (retries[bin] ?? 0)) / count)));
}

/** For each bin, the sum of this bin and those before it, `bins` in total. */
function runningSum(column: Float64Array, bins: number): Float64Array {
  let sum = 0;
  return column.map((count, at) => {
    sum += count - (at >= bins ? (column[at - bins] ?? 0) : 0);
    return sum;
  });
}
