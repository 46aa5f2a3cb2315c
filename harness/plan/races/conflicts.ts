/**
 * Two actors conflict if one writes a table or a key that the other reads or writes. Nearly all do, so each conflict
 * gets a weight. Weights are guesses, but they decide only which pairs are tried without a budget.
 */

import type { Effect } from '../../../checkers/effects/index.ts';
import { namesAppointment, namesNumber } from '../../../checkers/effects/index.ts';
import { isStatement } from '../../../core/evidence/traffic.ts';
import type { NodeCount } from '../failures.ts';
import { isTableOf } from '../seams.ts';
import { type Actor, changes, type Journey, objectsIn, type Recorded } from './actors.ts';
import type { Traced } from './race.ts';

/** `faint` fills the places that are left. `budget`: no read is suspected, or only one of the customer's own rows. */
export const weights = { certain: 5, likely: 4, possible: 3, remote: 2, faint: 1, budget: 0 } as const;

export interface Conflict {
  readonly weight: number;
  /** By side: the request behind which that actor is held first. */
  readonly focus?: readonly (Traced | undefined)[];
}

export interface Access {
  readonly request: Traced;
  readonly previous: Traced | undefined;
  readonly object: string;
  /** To delete a key that isn't there has no effect, but in a race it may be there. */
  readonly does: 'read' | 'insert' | 'update' | 'cache';
}

export function accessesOf({ trace }: Pick<Actor, 'trace'>, { isBookkeeping }: Journey): readonly Access[] {
  const all = trace.requests.flatMap((request, at): readonly Access[] => {
    const previous = trace.requests[at - 1];
    const { seam, record } = request;
    const write = record.protocol === 'redis' ? 'cache' : /^insert/i.test(seam.name) ? 'insert' : 'update';
    const does = changes(request) || seam.view?.mayWrite === true ? write : 'read';
    const objects = seam.name.startsWith('COMMIT') ? [] : objectsIn(record, seam.name);
    return objects.map((object) => ({ request, previous, object, does }));
  });
  const records = all.filter(
    ({ request: { record, seam }, object }) => record.protocol === 'redis' || !isBookkeeping(object, seam),
  );
  // If a step writes nothing else, a table with a name such as `visits` has its records.
  const isWrite = ({ does }: Access): boolean => does !== 'read';
  return all.some(isWrite) && !records.some(isWrite) ? all : records;
}

/** Only what the journey writes is known to be a table or a key. A view or a function may read any of them. */
const mayBeView = (object: string, { effects }: Pick<Journey, 'effects'>): boolean =>
  !effects.some(({ table }) => isTableOf(object, table));

/**
 * Of two actors whose order the system chooses. One that only reads may have found the work done, so all that they
 * share counts, and so does what can't be seen: behind a view, behind another service, or in a store without a proxy.
 */
export function mayConflict(
  one: readonly Recorded[],
  other: readonly Recorded[],
  journey: Journey,
  nodesOf: NodeCount,
): boolean {
  const [own = [], others = []] = [one, other].map((all) => {
    if (!all.some(({ record }) => isStatement(record))) return [undefined];
    return all.flatMap(({ to, record }): readonly (string | undefined)[] => {
      const objects = nodesOf(to) === 0 ? [to] : objectsIn(record);
      if (objects.length === 0) return record.purpose === 'work' ? [undefined] : [];
      return objects.map((name) =>
        isStatement(record) && !changes({ record }) && mayBeView(name, journey) ? undefined : name,
      );
    });
  });
  return [...own, ...others].includes(undefined) || own.some((name) => others.includes(name));
}

type Accesses = readonly Access[];

const has = (all: Accesses, { object }: Access, ...kinds: readonly Access['does'][]): boolean =>
  all.some((one) => one.object === object && kinds.includes(one.does));
const writes = (all: Accesses, access: Access): boolean => has(all, access, 'insert', 'update', 'cache');
const behind = (read: Access, all: Accesses): Accesses => all.slice(all.indexOf(read) + 1);
const readsIn = (all: Accesses): Accesses => all.filter(({ does }) => does === 'read');

/** New rows alone don't meet. */
const anyConflict = (one: Accesses, other: Accesses): Conflict | undefined =>
  one.some((access) => (access.does === 'insert' ? has(other, access, 'read', 'update') : writes(other, access))) ||
  readsIn(other).some((read) => writes(one, read))
    ? { weight: weights.budget }
    : undefined;

/** It reads what the other writes, and puts that back, or under a key which the other writes too. */
const writesStale = (one: Accesses, other: Accesses): boolean =>
  readsIn(one).some((read) =>
    behind(read, one).some((write) =>
      write.object === read.object
        ? write.does === 'update' && has(other, write, 'update')
        : write.does === 'cache' && has(other, write, 'cache') && has(other, read, 'insert', 'update'),
    ),
  );

/** Of two steps, which a customer mostly sends in their order. */
export const conflictOfSteps = (one: Accesses, other: Accesses): Conflict | undefined =>
  writesStale(one, other) || writesStale(other, one) ? { weight: weights.certain } : anyConflict(one, other);

/** Of two that come in any order. The one that only reads may have found the work done, and would do it otherwise. */
export function conflictOfPaths(one: Accesses, other: Accesses): Conflict | undefined {
  const checks = (own: Accesses, others: Accesses): Accesses =>
    readsIn(own).filter(
      (read) => writes(behind(read, own), read) && others.some(({ object }) => object === read.object),
    );
  const checked = [...checks(one, other), ...checks(other, one)];
  const focus = [one, other].map((own) => readsIn(own).find((read) => has(checked, read, 'read'))?.request);
  return checked.length > 0 ? { weight: weights.likely, focus } : anyConflict(one, other);
}

export interface Surroundings extends Pick<Journey, 'effects'> {
  /** Of the customer's earlier actors. */
  readonly earlier: Accesses;
  /** The tables and keys in which pollers find work. */
  readonly polled: readonly string[];
}

/** How likely it is that a read finds the data of all customers, and that its result matters. */
function weightOfRead(read: Access, { effects, earlier }: Surroundings): number {
  if (read.request.record.journeys !== undefined) return weights.budget;
  const rows = effects.filter(({ table }) => isTableOf(read.object, table));
  const isCounted = ({ is, cells }: Effect): boolean =>
    [...cells].some(([column, value]) =>
      is === 'changed' ? /^[+-]\d+(?:\.\d+)?$/.test(value) : value.includes('*') && namesNumber(column),
    );
  if (rows.some(isCounted)) return weights.certain;
  if (rows.some(({ is }) => is !== 'added')) return weights.possible;
  const before = earlier.includes(read) ? earlier.slice(0, earlier.indexOf(read)) : earlier;
  return rows.length === 0 || has(before, read, 'insert') ? weights.faint : weights.remote;
}

const heaviest = (all: readonly Conflict[]): Conflict | undefined => all.toSorted((a, b) => b.weight - a.weight)[0];

/** Of the same actor of two customers. A poller is a third, which sees their commits in another order. */
export function conflictOfCustomers(own: Accesses, around: Surroundings): Conflict | undefined {
  const checks = readsIn(own).filter((read) => writes(behind(read, own), read));
  const feeds = own.filter(({ does, object }) => does !== 'read' && around.polled.includes(object));
  // A position or a time is taken by the write itself, or else by a request before it.
  const taking = feeds.flatMap(
    ({ request, previous }) => (request.record.effect === 'pending' ? request : previous) ?? [],
  );
  return (
    heaviest([
      ...checks.map((read) => ({ weight: weightOfRead(read, around), focus: [read.request] })),
      ...taking.map((request) => ({ weight: weights.possible, focus: [request] })),
    ]) ?? anyConflict(own, own)
  );
}

/** Of a step with what an earlier step of another customer has read. */
export function conflictAcrossSteps(own: Accesses, around: Surroundings): Conflict | undefined {
  const reads = readsIn(around.earlier).filter((read) => !writes(behind(read, around.earlier), read));
  // Names only say which pair is tried first.
  const isAllotted = ({ is, table, cells }: Effect): boolean =>
    is === 'added' &&
    own.some(({ does, object }) => does === 'insert' && isTableOf(object, table)) &&
    [...cells].some(([name, value]) => (namesNumber(name) || namesAppointment(name)) && /\*|^\+\d+[mhd]$/.test(value));
  // A view, a function or the rest of a long statement may read any table.
  const ofAll = reads.filter(({ request }) => request.record.journeys === undefined);
  const mayBeOffered = ofAll.length > 0 && own.some(({ does }) => does !== 'read');
  return heaviest([
    ...reads.filter((read) => writes(own, read)).map((read) => ({ weight: weightOfRead(read, around) })),
    ...(mayBeOffered ? [{ weight: around.effects.some(isAllotted) ? weights.remote : weights.faint }] : []),
  ]);
}
