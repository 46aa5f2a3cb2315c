/** Puts each kind of verdict into words. */
import { shortValue } from '../../core/history/index.ts';
import type { CheckLimits } from '../checker.ts';
import type { HistoryProblem } from './prepare/calls.ts';
import type { PartitionedHistory } from './prepare/partitions.ts';
import type { LinearizabilityResult, NamedCall, UnknownReason } from './result.ts';

export function notLinearizable(
  key: string | undefined,
  firstImpossible: NamedCall,
  examined: Examined,
): LinearizabilityResult {
  const { description, completion } = firstImpossible;
  return {
    verdict: 'invalid',
    summary: `Not linearizable${onKey(key)}: no order of the operations explains ${description} (index ${completion}).`,
    examined,
    ...(key === undefined ? {} : { key }),
    firstImpossible,
  };
}

export function linearizable(examined: Examined): LinearizabilityResult {
  const { constraining, partitions } = examined;
  return {
    verdict: 'valid',
    summary: `Linearizable: one order explains all ${constraining} completed operations${partitions > 1 ? `, on each of ${partitions} keys` : ''}.`,
    examined,
  };
}

const onKey = (key: string | undefined): string => (key === undefined ? '' : ` on key ${shortValue(key)}`);

export function exhaustion(reason: 'time' | 'memory', key: string | undefined, limits: CheckLimits): UnknownReason {
  return reason === 'time'
    ? { kind: 'time-limit', message: `Undecided${onKey(key)} after ${limits.timeMs} ms, the time limit.` }
    : { kind: 'memory-limit', message: `Undecided${onKey(key)} within ${limits.memoryBytes} bytes, the memory limit.` };
}

export type Examined = LinearizabilityResult['examined'];

export const nothingExamined: Examined = {
  operations: 0,
  ok: 0,
  fail: 0,
  info: 0,
  constraining: 0,
  partitions: 0,
  configurations: 0,
  mostHeld: 0,
};

export function count(history: PartitionedHistory): Examined {
  return {
    operations: history.calls.count,
    ...history.outcomes,
    constraining: history.constraining,
    partitions: history.partitionCount,
    configurations: 0,
    mostHeld: 0,
  };
}

export function notAHistory({ position, index, message }: HistoryProblem): LinearizabilityResult {
  return unknown(
    {
      kind: 'invalid-history',
      message: `Not a history: at index ${index}, ${message}.`,
      problem: message,
      index,
      position,
    },
    nothingExamined,
  );
}

export function vacuous(examined: Examined): LinearizabilityResult {
  const { operations, ok, fail, info } = examined;
  const message =
    operations === 0
      ? 'Nothing to judge: the history has no client operations.'
      : `Nothing to judge: no completed operation says anything about the state (${ok} ok, ${fail} fail, ${info} info).`;
  return unknown({ kind: 'vacuous', message }, examined);
}

export function nothingRead(examined: Examined): LinearizabilityResult {
  const { ok, fail, info } = examined;
  const message = `Nothing to judge: nothing was read, so no result could have been wrong (${ok} ok, ${fail} fail, ${info} info).`;
  return unknown({ kind: 'vacuous', message }, examined);
}

export function unknown(reason: UnknownReason, examined: Examined): LinearizabilityResult {
  return { verdict: 'unknown', summary: reason.message, examined, reason };
}

export function unclearOrder(examined: Examined): LinearizabilityResult {
  const message =
    'Undecided: clients did more than one operation at the same time by the clock, and the verdict may depend on which came first. Record an index or finer times.';
  return unknown({ kind: 'vacuous', message }, examined);
}
