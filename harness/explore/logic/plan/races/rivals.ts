/**
 * Finds the requests that can race with nothing written: one that is sent twice, a step and the next one, and a step of
 * two customers. These are guesses from names, but they decide only what is tried. A new one is a row here.
 */
import { isStatement } from '../../../../../core/evidence/traffic.ts';
import { isRepeatable } from '../../../../../nemesis/aimed/failures.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Effect } from '../../model/index.ts';
import { namesNumber } from '../../policy/index.ts';
import type { NodeCount } from '../failures.ts';
import { traitsOf } from '../seam-kinds.ts';
import { isTableOf, objectsOf, type SeenSeam } from '../seams.ts';
import { type Race, type Trace, type Traced, traceIn } from './race.ts';

/** A step of the customer's, or a webhook. */
interface Step {
  readonly seam: SeenSeam;
  readonly trace: Trace;
  readonly isWrite: boolean;
}

export interface Journey {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  /** What it leaves without faults. */
  readonly effects: readonly Effect[];
  isBookkeeping(object: string, seam: SeenSeam): boolean;
}

type Found = Pick<Race, 'actors' | 'second'> & { readonly rival: Step };
type Finder = (step: Step, next: Step | undefined, journey: Journey) => Found | false | undefined;

const changes = ({ record }: Traced): boolean => record.effect !== 'none';
const isRead = (one: Traced): boolean => !changes(one) && one.seam.view?.mayWrite !== true;
const isUpdate = (one: Traced): boolean => changes(one) && !/^(?:insert|COMMIT)/i.test(one.seam.name);
const isAtCache = ({ record, seam }: Traced): boolean => record.protocol === 'redis' && seam.view?.mayWrite === true;

function touchedBy(requests: readonly Traced[], { isBookkeeping }: Journey): readonly string[] {
  return requests.flatMap(({ seam, record }) =>
    isStatement(record)
      ? objectsOf(seam).filter((object) => !isBookkeeping(object, seam) || record.protocol === 'redis')
      : [],
  );
}

/** What it reads, and then writes in such a way. */
function rewrittenBy(
  { trace: { requests } }: Step,
  journey: Journey,
  isFirst: typeof isRead,
  isThen: typeof isRead,
): readonly string[] {
  return requests.flatMap((one, at) => {
    const later = touchedBy(requests.slice(at + 1).filter(isThen), journey);
    return isFirst(one) ? touchedBy([one], journey).filter((object) => later.includes(object)) : [];
  });
}

const overlap = (some: readonly string[], others: readonly string[]): boolean =>
  some.some((one) => others.includes(one));

/** It reads what the other updates, and writes it back. */
const mayOverwrite = (step: Step, other: Step, journey: Journey): boolean =>
  step.isWrite &&
  other.isWrite &&
  overlap(
    rewrittenBy(step, journey, isRead, (one) => isUpdate(one) && !isAtCache(one)),
    touchedBy(other.trace.requests.filter(isUpdate), journey),
  );

/** It reads what the other writes, and keeps that under a key which the other writes too. */
function mayCacheOld({ isWrite, trace: { requests } }: Step, writer: Step, journey: Journey): boolean {
  const written = (isKept: typeof isRead): readonly string[] =>
    touchedBy(writer.trace.requests.filter(isKept), journey);
  const read = requests.filter((one) => isRead(one) && one.record.protocol !== 'redis');
  return (
    !isWrite &&
    writer.isWrite &&
    overlap(touchedBy(requests.filter(isAtCache), journey), written(isAtCache)) &&
    overlap(touchedBy(read, journey), written(changes))
  );
}

/** It moves a number in a row that was there before, or numbers a new row, after a read that names no customer. */
function sharesWithAll(step: Step, journey: Journey): boolean {
  const isShared = ({ is, cells }: Effect): boolean =>
    [...cells].some(([column, value]) =>
      is === 'changed' ? /^[+-]\d+(?:\.\d+)?$/.test(value) : value.includes('*') && namesNumber(column),
    );
  const shared = journey.effects.filter(isShared);
  const rewritten = rewrittenBy(step, journey, (one) => isRead(one) && one.record.journeys === undefined, changes);
  return rewritten.some((object) => shared.some(({ table }) => isTableOf(object, table)));
}

const twice: Finder = (step) =>
  step.isWrite && {
    actors: step.seam.from === clients ? ['first click', 'second click'] : ['first delivery', 'second delivery'],
    rival: step,
  };

const withNextStep: Finder = (step, next, journey) =>
  next !== undefined &&
  [mayOverwrite, mayCacheOld].some((may) => may(step, next, journey) || may(next, step, journey)) && {
    actors: ['first step', 'second step'],
    second: { step: next.seam, by: 'the same customer' },
    rival: next,
  };

const withOtherCustomer: Finder = (step, _next, journey) =>
  step.isWrite &&
  step.seam.from === clients &&
  sharesWithAll(step, journey) && {
    actors: ['first customer', 'second customer'],
    second: { step: step.seam, by: 'another customer' },
    rival: step,
  };

/** `isOnlyTwice`: checks that look at all customers would count the half journeys of the others as lost. */
export function racesIn(journey: Journey, nodesOf: NodeCount, isOnlyTwice: boolean): readonly Race[] {
  const { name, seams } = journey;
  const inner = seams.filter(({ from }) => nodesOf(from) > 0);
  const steps = seams.flatMap((seam): Step | [] => {
    const { record, view, from, to } = seam;
    if (record === undefined || view === undefined || !isRepeatable(view) || nodesOf(from) > 0 || nodesOf(to) === 0)
      return [];
    const trace = traceIn(inner, record.receivedAt, record.respondedAt ?? record.endedAt);
    return { seam, trace, isWrite: traitsOf(seam, seams)[0] !== 'read' && trace.requests.some(changes) };
  });
  const ofCustomer = steps.filter(({ seam }) => seam.from === clients);
  return (isOnlyTwice ? [twice] : [twice, withNextStep, withOtherCustomer]).flatMap((find) =>
    steps.flatMap((step): Race | [] => {
      const found = find(
        step,
        ofCustomer.includes(step) ? ofCustomer[ofCustomer.indexOf(step) + 1] : undefined,
        journey,
      );
      if (!found) return [];
      const { rival, ...race } = found;
      return { ...race, journey: name, repeated: step.seam, traces: [step.trace, rival.trace] };
    }),
  );
}
