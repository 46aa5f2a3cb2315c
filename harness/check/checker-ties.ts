/** Checkers of runs expect what the harness records. These steps give a file the meaning that it has under a model. */
import { type Checker, pairPositions, timesApart } from '../../checkers/index.ts';
import { type EventList, HistoryFormatError, looksIndependent, splitIndependent } from '../../core/formats/index.ts';
import type { CheckResult, Operation } from '../../core/history/index.ts';
import { normaliseRemovals } from './normalise/empty-words.ts';
import { emptyWhereMissing, readsOnlyFrom } from './normalise/missing-objects.ts';
import type { Normalised } from './normalise/read-values.ts';
import type { CheckSettings } from './settings.ts';

export type Judge = (history: readonly Operation[]) => Promise<CheckResult>;

/**
 * Takes keys out of `[key value]`, and replaces words such as `"empty"` and reads that found nothing. Throws a `HistoryFormatError` if the events
 * are no history.
 */
export function plainHistory({ name }: Checker, events: EventList, { partition, nilReads }: CheckSettings): Normalised {
  const paired = pairPositions(events.operations);
  if ('problem' in paired) throw new HistoryFormatError(events.lines[paired.problem.position] ?? 0, paired.problem.message);
  const hasPairs = partition === undefined ? looksIndependent(events.operations) : partition === 'tuple';
  const plain = normaliseRemovals((hasPairs ? splitIndependent(events) : events).operations, undefined);
  return nilReads === 'value' && readsOnlyFrom(name, plain.operations) ? emptyWhereMissing(plain, name) : plain;
}

/** These checkers don't ask which process did an operation. */
const ignoreProcesses: ReadonlySet<string> = new Set(['set', 'counter', 'queue', 'bank', 'log', 'unique-ids']);

/** Each client keeps its own order, also at equal times. `undefined`: that can't be decided, or not in time. */
export async function judgeTies(
  { name }: Checker,
  history: readonly Operation[],
  judge: Judge,
  isLate: () => boolean,
): Promise<CheckResult | undefined> {
  // This checker has an exact search for equal times.
  if (name === 'linearizable') return judge(history);
  const { certain, recorded } = timesApart(history);
  let found: CheckResult | undefined;
  if (recorded !== undefined) {
    found = await judge(history);
    // What holds in the strictest order holds in all.
    if (found.verdict === 'invalid' || (found.verdict === 'valid' && (await judge(recorded())).verdict === 'valid')) return found;
    if (!ignoreProcesses.has(name)) return found.verdict === 'unknown' ? found : undefined;
  }
  for (const one of certain) {
    if (found !== undefined && isLate()) return undefined;
    const result = await judge(one);
    if (result.verdict === 'invalid') return result;
    if (found?.verdict !== 'valid') found = result;
  }
  return found;
}

const refusable: ReadonlySet<string> = new Set(['add', 'enqueue', 'append', 'transfer']);

/** An operation that was answered `false` was refused, or had been done before. The verdict has to hold for both. */
export async function judgeRefusals(history: readonly Operation[], judge: Judge): Promise<CheckResult> {
  const given = new Map<Operation['process'], unknown>();
  const answeredFalse = new Map<Operation, unknown>();
  for (const operation of history) {
    const { process, type, f, value } = operation;
    if (type === 'invoke') given.set(process, value);
    else if (type === 'ok' && value === false && given.get(process) !== false && (refusable.has(f) || f === 'acquire'))
      answeredFalse.set(operation, given.get(process));
  }
  if (answeredFalse.size === 0) return judge(history);
  const ending = (type: 'ok' | 'fail'): readonly Operation[] =>
    history.map((one) =>
      answeredFalse.has(one) ? { ...one, type: one.f === 'acquire' ? 'fail' : type, value: answeredFalse.get(one) } : one,
    );
  const refused = await judge(ending('fail'));
  const doubtful = [...answeredFalse.keys()].find(({ f }) => refusable.has(f));
  if (doubtful === undefined || (await judge(ending('ok'))).verdict === refused.verdict) return refused;
  const summary =
    `Undecided: the ${doubtful.f} at index ${doubtful.index} returned false. It was refused or had been done before, and the verdict ` +
    'depends on that. Record the type fail for the first, and ok without a result for the second.';
  return { ...refused, verdict: 'unknown', summary, evidence: [] };
}
