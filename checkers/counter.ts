/**
 * Counter: every read lies between the lowest and the highest value that the additions allow.
 *
 * A read must include every addition that was acknowledged before the read began. It may include any other addition
 * that began before the read ended, unless that addition failed. So the lowest possible value is the sum of the
 * additions that must be included and of all negative ones that may be. The highest is the same sum with all positive
 * ones that may be. Operations at equal times are concurrent.
 */

import type { RunEvidence } from '../core/evidence/index.ts';
import type { CheckResult, Operation } from '../core/history/index.ts';
import type { Checker } from './checker.ts';
import {
  callsByKey,
  collectFindings,
  type Findings,
  invalidResult,
  mayHaveHappened,
  ofKey,
  operationIndexes,
  type RecordedCall,
  roundingSlack,
} from './evidence/index.ts';

const question = 'Does every read of a counter lie between what was added and what may have been?';
const clauses = ['read-out-of-bounds'] as const;
type Clause = (typeof clauses)[number];
const functions: ReadonlySet<string> = new Set(['add', 'inc', 'dec', 'read']);

export const counter: Checker = {
  name: 'counter',
  question,
  clauses,
  applies: ({ history }) => hasCounter(history),
  check: checkCounter,
};

/** Registers also have reads of numbers, and sets also have additions. Only a counter has both. */
function hasCounter(history: readonly Operation[]): boolean {
  return (
    history.some(isNumericRead) &&
    history.some(({ f, type, value }) => type === 'invoke' && amountOf(f, value) !== undefined)
  );
}

function isNumericRead({ f, type, value }: Operation): boolean {
  return f === 'read' && type === 'ok' && typeof value === 'number';
}

function amountOf(f: string, value: unknown): number | undefined {
  const step = f === 'inc' ? 1 : f === 'dec' ? -1 : undefined;
  if (step !== undefined) return step * (typeof value === 'number' ? value : 1);
  return f === 'add' && typeof value === 'number' ? value : undefined;
}

interface Addition {
  readonly amount: number;
  readonly beganAt: number;
  /** Absent if the addition was not acknowledged. */
  readonly acknowledgedAt?: number;
}

export function checkCounter({ history }: RunEvidence): CheckResult {
  const findings = collectFindings<Clause>();
  let [reads, additions] = [0, 0];
  // A history with only one of the two, numeric reads or additions, is of registers or sets.
  if (hasCounter(history)) {
    for (const [key, calls] of callsByKey(history, functions)) {
      const added = calls.flatMap(additionOf);
      const read = calls.filter(({ completion }) => completion !== undefined && isNumericRead(completion));
      if (added.length === 0) continue;
      checkReads(key, read, added, findings);
      reads += read.length;
      additions += added.length;
    }
  }
  const examined = { reads, additions };
  if (findings.total > 0) return invalidResult(question, findings, examined);
  const none = reads === 0;
  const summary = none
    ? 'No counter was both added to and read.'
    : `All ${reads} reads lie within the limits that ${additions} additions allow.`;
  return { verdict: none ? 'unknown' : 'valid', question, summary, examined, evidence: [] };
}

function additionOf(call: RecordedCall): readonly Addition[] {
  const { invocation, completion } = call;
  const amount = amountOf(invocation.f, invocation.value);
  if (amount === undefined || !mayHaveHappened(call)) return [];
  return [
    { amount, beganAt: invocation.time, ...(completion?.type === 'ok' ? { acknowledgedAt: completion.time } : {}) },
  ];
}

function checkReads(
  key: string,
  reads: readonly RecordedCall[],
  additions: readonly Addition[],
  findings: Findings<Clause>,
): void {
  const acknowledged = runningSum(
    additions.flatMap(({ amount, acknowledgedAt }) =>
      acknowledgedAt === undefined ? [] : [{ at: acknowledgedAt, amount }],
    ),
  );
  const begun = (wanted: (amount: number) => boolean) =>
    runningSum(
      additions.filter(({ amount }) => wanted(amount)).map(({ beganAt, amount }) => ({ at: beganAt, amount })),
    );
  const acknowledgedOf = (wanted: (amount: number) => boolean) =>
    runningSum(
      additions.flatMap(({ amount, acknowledgedAt }) =>
        acknowledgedAt === undefined || !wanted(amount) ? [] : [{ at: acknowledgedAt, amount }],
      ),
    );
  const [raises, lowers] = [(amount: number) => amount > 0, (amount: number) => amount < 0];
  const [begunUp, begunDown, knownUp, knownDown] = [
    begun(raises),
    begun(lowers),
    acknowledgedOf(raises),
    acknowledgedOf(lowers),
  ];
  for (const call of reads) {
    const { invocation, completion } = call;
    if (completion === undefined) continue;
    const known = acknowledged.before(invocation.time);
    const least = known + begunDown.upTo(completion.time) - knownDown.before(invocation.time);
    const most = known + begunUp.upTo(completion.time) - knownUp.before(invocation.time);
    const value = Number(completion.value);
    const slack = roundingSlack(value, least, most);
    if (value >= least - slack && value <= most + slack) continue;
    findings.violation('read-out-of-bounds', {
      summary: `A read${ofKey(key)} gave ${value}, but the additions allow at least ${least} and at most ${most}.`,
      operations: operationIndexes(call),
      data: { value, least, most, ...(key === '' ? {} : { key }) },
    });
  }
}

/** Sums the amounts before an instant, or up to and including it. Each sum takes logarithmic time. */
function runningSum(items: readonly { readonly at: number; readonly amount: number }[]): {
  before(at: number): number;
  upTo(at: number): number;
} {
  const sorted = [...items].sort((a, b) => a.at - b.at);
  const sums = [0];
  for (const { amount } of sorted) sums.push((sums.at(-1) ?? 0) + amount);
  const sumWhile = (isWithin: (at: number) => boolean): number => {
    let [low, high] = [0, sorted.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (isWithin(sorted[middle]?.at ?? Number.POSITIVE_INFINITY)) low = middle + 1;
      else high = middle;
    }
    return sums[low] ?? 0;
  };
  return { before: (at) => sumWhile((other) => other < at), upTo: (at) => sumWhile((other) => other <= at) };
}
