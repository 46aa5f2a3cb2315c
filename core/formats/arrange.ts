/**
 * Turns the operations that were read from a file into a history: in the order in which they happened, with a number
 * for each client.
 */

import type { Operation } from '../history/operation.ts';
import { defined } from '../util/defined.ts';
import { separateClients } from './clients.ts';
import { drainLines, expandDrains, openDrainLine } from './drains.ts';
import { type EventList, type OrderedHistory, orderEvents } from './order.ts';
import { type OperationBuilder, show } from './raw-operation.ts';
import { refuseIndexRestart } from './runs.ts';
import { toNanoseconds } from './times.ts';
import { orderWhole } from './whole-operations.ts';

/** `recordedOperations`: those of the builder, or a copy in which some have other outcomes. */
export function arrange(
  builder: OperationBuilder,
  clientsOfWholes: 'known' | 'unknown' | undefined,
  indexesOfWholes: readonly unknown[] = [],
  recordedOperations: readonly Operation[] = builder.operations,
  drains: 'expanded' | 'kept' = 'expanded',
): OrderedHistory {
  builder.end();
  const { lines, indexes, hasTimes, exactTimes, timeUnit, clientNames, sequence } = builder;
  const { operations, warnings: unitWarnings } = hasTimes
    ? toNanoseconds({ operations: recordedOperations, span: sequence, exact: exactTimes, unit: timeUnit })
    : { operations: recordedOperations, warnings: [] };
  const events = { operations, lines, indexes, hasTimes, isInOrder: sequence.isInOrder };
  refuseIndexRestart(events);
  const ordered: OrderedHistory =
    clientsOfWholes === undefined
      ? orderEvents(events)
      : orderWhole(events, clientsOfWholes === 'known', indexesOfWholes);
  const { abandonedAt, ...recorded } = separated(ordered);
  const expanded = (events: EventList): EventList =>
    sequence.hasDrains && drains === 'expanded' ? expandDrains(events) : events;
  const line = abandonedAt === undefined ? undefined : ordered.lines[abandonedAt];
  return {
    ...ordered,
    ...expanded(recorded),
    ...(sequence.hasDrains
      ? defined({ openDrainLine: openDrainLine(recorded), drainLines: drainLines(recorded) })
      : {}),
    ...(ordered.byTimes === undefined ? {} : { byTimes: expanded(separated(ordered.byTimes)) }),
    warnings: [
      ...(line === undefined ? [] : [abandoned(line)]),
      ...namesGiven(clientNames),
      ...unitWarnings,
      ...ordered.warnings,
    ],
  };
}

function separated({ operations, lines }: EventList): EventList & { readonly abandonedAt?: number } {
  return { ...separateClients(operations), lines };
}

const abandoned = (line: number): string =>
  `On line ${line}, a client began an operation although its previous one had no completion. The previous one counts as without a known outcome.`;

/** Explanations name clients by their numbers. */
function namesGiven(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  const shown = `${names.slice(0, 5).map(show).join(', ')}${names.length > 5 ? ', …' : ''}`;
  return [`Clients have names, so they were numbered in this order: ${shown}.`];
}
