/** The interpretations that only checkers of runs need. The linearizability checker tries these itself. */
import { timesApart } from '../../../checkers/index.ts';
import type { HistoryReading } from '../../../core/formats/index.ts';
import type { CheckResult, Operation } from '../../../core/history/index.ts';
import { type Outcomes, underEvery } from './interpretations.ts';
import { namingMap } from './map-note.ts';

export type Judge = (history: readonly Operation[]) => Promise<CheckResult>;

export const checkerOutcomes: Outcomes<CheckResult> = {
  findingOf: ({ verdict }) => ({ verdict }),
  undecided: ({ question, examined }, summary) => ({ verdict: 'unknown', question, summary, examined, evidence: [] }),
};

/** These checkers don't ask which process did an operation. */
const ignoreProcesses: ReadonlySet<string> = new Set(['set', 'counter', 'queue', 'bank', 'log', 'unique-ids']);

/** Each client keeps its own order, also at equal times. `undefined`: that can't be decided, or not in time. */
export async function judgeTies(
  name: string,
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
    if (found.verdict === 'invalid' || (found.verdict === 'valid' && (await judge(recorded())).verdict === 'valid'))
      return found;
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
export async function judgeRefusals(
  history: readonly Operation[],
  reading: HistoryReading,
  judge: Judge,
): Promise<CheckResult> {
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
      answeredFalse.has(one)
        ? { ...one, type: one.f === 'acquire' ? 'fail' : type, value: answeredFalse.get(one) }
        : one,
    );
  const refused = await judge(ending('fail'));
  const doubtful = [...answeredFalse.keys()].find(({ f }) => refusable.has(f));
  if (doubtful === undefined) return refused;
  const summary =
    `Undecided: the ${doubtful.f} at index ${doubtful.index} returned false. It was refused or had been done before, and the verdict ` +
    'depends on that. Record the type fail for the first, and ok without a result for the second.';
  // The JSON of this verdict has always had the other fields of the checker's result.
  const undecided = (result: CheckResult, why: string): CheckResult => ({
    ...result,
    ...checkerOutcomes.undecided(result, why),
  });
  return underEvery({ ...checkerOutcomes, undecided }, refused, () => [
    { check: () => judge(ending('ok')), doubt: () => namingMap(summary, reading) },
  ]);
}
