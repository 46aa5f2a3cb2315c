/** Proves by deletion that a counterexample among operations with equal times needs each of its operations. */
import { NEMESIS, type Operation, type Process } from '../../../core/history/index.ts';
import type { Budget } from '../budget.ts';
import { QuestionBudget } from '../counterexample/contradiction.ts';
import { cutAt } from '../counterexample/excerpt.ts';
import { isMinimal } from '../counterexample/minimal.ts';
import { prepare } from '../judge.ts';
import { clientOf } from '../prepare/calls.ts';
import type { PartitionedHistory } from '../prepare/partitions.ts';
import type { LinearizabilityOptions, NamedCall } from '../result.ts';

/** The limit for the proof, in units of 512 search steps. */
const PROOF_STEPS = 200;

/**
 * It tries one order in which the events may have happened. So false proves nothing: another order may explain more.
 */
export function needsEachCall<S>(
  recorded: readonly Operation[],
  core: readonly NamedCall[],
  options: LinearizabilityOptions<S>,
  within: Budget,
): boolean {
  if (core.length === 1) return true;
  if (within.exceeded(() => 0) !== undefined) return false;
  const operations = widened(recorded);
  const history = prepare(operations, options, 'recorded') as PartitionedHistory;
  const indexes = new Set(core.map(({ invocation }) => invocation));
  const isInCore = (call: number): boolean =>
    indexes.has((operations[history.calls.invocations[call] as number] as Operation).index);
  for (let number = 0; number < history.partitionCount; number++) {
    const partition = history.partition(number);
    const locals = Array.from(partition.calls.keys()).filter((local) => isInCore(partition.calls[local] as number));
    if (locals.length !== core.length) continue;
    const event = locals.reduce((last, local) => Math.max(last, partition.completedAt[local] as number), 0);
    const cut = cutAt(history, partition, { model: options.model, initial: options.initial, event });
    return isMinimal(cut, locals, new QuestionBudget(PROOF_STEPS, within));
  }
  return false;
}

/**
 * The order of the lines, but at each time the calls begin as early and end as late as the other events of their client
 * allow.
 */
function widened(recorded: readonly Operation[]): readonly Operation[] {
  const events = recorded.filter(({ process }) => process !== NEMESIS).map((operation) => ({ operation, rank: 1 }));
  const previous = new Map<Process, (typeof events)[number]>();
  for (const event of events) {
    const { time, type } = event.operation;
    const before = previous.get(clientOf(event.operation));
    if (type !== 'invoke') event.rank = 2;
    else if (before?.operation.time !== time) event.rank = 0;
    if (before?.operation.time === time && before.rank === 2) before.rank = 1;
    previous.set(clientOf(event.operation), event);
  }
  return events
    .sort((a, b) => a.operation.time - b.operation.time || a.rank - b.rank)
    .map(({ operation }) => operation);
}
