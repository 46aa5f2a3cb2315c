/** Finds what a takeover or a retry changes by itself. From then on that is listed, and not compared. */
import {
  type Change,
  columnsBetween,
  countsTries,
  type Effect,
  formsOn,
  isOpen,
  judgementIn,
  leavingOut,
  loadObservation,
  minus,
  namesQuantity,
  namesState,
  namesValue,
  pairsOf,
} from '../../../../checkers/effects/index.ts';
import { killedBy, type Learned, retryMarksIn } from '../../../learn/index.ts';
import { isTableOf, objectsOf, seamName } from '../../../plan/index.ts';
import { standingIn } from '../../verdict/index.ts';
import { type Attempt, type AttemptContext, type Outcome, pausePointsOf } from '../attempt/index.ts';
import type { Lane } from './lane.ts';

type Look = Parameters<NonNullable<Attempt['endsEarly']>>[0];
type Cell = readonly [name: string, value: string];

const isOwnToCustomer = (column: string): boolean =>
  [namesState, namesValue, namesQuantity, countsTries].some((is) => is(column));

/** The cells of a customer's rows that have a higher whole number than without faults, or another node's name. */
function raisedIn(
  { instance }: AttemptContext,
  { states }: Learned,
  { seen: { effects } }: Look,
  withNumbers = true,
): readonly Cell[] {
  const roles = instance.system.nodes.map(({ role }) => role).filter((role) => instance.nodesOf(role) > 1);
  if (roles.every((role) => instance.system.state.stores.includes(role))) return [];
  const [missing, extra] = [minus(states.at(-1) ?? [], effects), minus(effects, states.at(-1) ?? [])];
  return [...pairsOf(missing, extra)].flatMap(([at, to]) => {
    const [usual, found] = [missing[at], extra[to]] as [Effect, Effect];
    return columnsBetween(usual, found).flatMap((column): readonly Cell[] => {
      const [before = '', now = ''] = [usual.cells.get(column), found.cells.get(column)];
      const isHigher = /^\d+$/.test(before) && /^\d+$/.test(now) && Number(now) > Number(before);
      const isOfNode = roles.some((role) => before.includes(role) && now.includes(role));
      return ((withNumbers && isHigher) || isOfNode) && !isOwnToCustomer(column)
        ? [[`${usual.table}.${column}`, now]]
        : [];
    });
  });
}

/** As `table.column`: only those with a name. */
export const nodeNamesIn = (context: AttemptContext, learned: Learned, look: Look): readonly string[] =>
  raisedIn(context, learned, look, false).map(([name]) => name);

/**
 * The numbers in shared rows that have gone up, and that no customer changes without faults, with what they are now.
 */
function fencesIn({ changeLog }: AttemptContext, { states }: Learned, changes: readonly Change[]): readonly Cell[] {
  const isUsual = (table: string, column: string): boolean =>
    states.flat().some((one) => one.is === 'changed' && one.table === table && one.cells.has(column));
  return changes.flatMap(({ is, table, key, cells }) => {
    const row = changeLog.latest.tables.find(({ name }) => name === table)?.rows.get(key);
    const raised = [...cells].filter(
      ([column, by]) => is === 'changed' && /^\+\d+$/.test(by) && !isUsual(table, column),
    );
    // A key that holds one value says what that is by its own name.
    const isKey = (column: string): boolean => column === 'value' && table.includes('/');
    return raised.flatMap(([column]): readonly Cell[] =>
      isOwnToCustomer(isKey(column) ? table.replace(/^.*?\//, '') : column)
        ? []
        : [[`${table}.${column}`, String(row?.[column])]],
    );
  });
}

/** As `table.column`. */
export function mayHaveTokens(context: AttemptContext, learned: Learned, look: Look): readonly string[] {
  const hasReplicas = context.instance.system.nodes.some(({ role }) => context.instance.nodesOf(role) > 1);
  const cells = [...raisedIn(context, learned, look), ...fencesIn(context, learned, look.changes)];
  return hasReplicas ? cells.map(([name]) => name) : [];
}

/** Would its ending be the expected one if these were not compared? */
export function differsOnlyIn({ oracle }: AttemptContext, { seen }: Look, names: readonly string[]): boolean {
  const bookkeeping = [...(seen.bookkeeping ?? []), ...names];
  return names.length > 0 && !isOpen(oracle.assess({ ...seen, bookkeeping }).finding);
}

/**
 * A fencing token is new for `later`, a customer without any fault, too. A fence in `changes` stores the highest token
 * that it has seen, so it has changed only once, to what that customer's rows or requests have.
 */
export async function learnTokens(
  lane: Lane,
  learned: Learned,
  later: Outcome,
  changes: readonly Change[] = [],
): Promise<boolean> {
  const context = await lane.instances.open();
  if (later.compared.told !== 'success') return false;
  const { wasPaused, system, nodesOf, roleOf } = context.instance;
  const mayBeTakenOver = wasPaused || system.ends.some(({ node }) => nodesOf(roleOf(node)) > 1);
  const sent = later.seams
    .filter(({ from }) => nodesOf(from) > 1)
    .flatMap(({ view }) => Object.entries(view?.headers ?? {}))
    .flatMap(([header, value]) => (header.includes('length') ? [] : value));
  // After any other fault, the number may be a bug's, as when a worker has subscribed twice.
  const tokens = raisedIn(context, learned, later).filter(([, now]) => mayBeTakenOver || sent.includes(now));
  const values = [...tokens.map(([, value]) => value), ...sent];
  const fences = fencesIn(context, learned, [...changes, ...later.changes]).filter(([, now]) => values.includes(now));
  const names = [...tokens, ...fences].map(([name]) => name);
  return leaveOut(lane, context, names, 'a takeover changes it, also for later customers');
}

/**
 * The control for a queue's bookkeeping needs no fault of its own. The plan kills each worker right after its claim.
 * And until it is resumed, a worker that is paused there is as good as killed.
 */
export async function learnRetryMarks(lane: Lane, { learned, trial }: Attempt, outcome: Outcome): Promise<boolean> {
  const [planned] = trial?.planned ?? [];
  if (lane.load === undefined || planned === undefined) return false;
  const context = await lane.instances.open();
  const { instance, masks } = context;
  const { takeover, seen } = outcome;
  const isKilledThere = ({ opening }: ReturnType<typeof pausePointsOf>[number]): boolean =>
    killedBy(planned) === planned.seam.from && opening.some((seam) => seamName(seam) === seamName(planned.seam));
  const point = takeover
    ? lane.load.pauseOf(trial?.name ?? '')?.point
    : pausePointsOf(instance, learned).find(isKilledThere);
  if (point === undefined || point.opening.length === 0) return false;
  const written = point.opening.flatMap(objectsOf);
  const marks = retryMarksIn({
    usual: leavingOut(learned.states.at(-1) ?? [], masks.isIgnored),
    path: formsOn(learned.path),
    retried: takeover ? masks.effectsOf(takeover.changes) : seen.effects,
    final: seen.effects,
    isOfClaim: (table) => takeover?.leased.includes(table) || written.some((one) => isTableOf(one, table)),
  });
  return leaveOut(lane, context, marks, "the queue's bookkeeping, which each retry changes");
}

/** Returns whether that is news. Earlier endings are judged again without it. */
export function leaveOut({ recorder }: Lane, context: AttemptContext, found: readonly string[], why: string): boolean {
  const { masks, rulings, oracle, changeLog } = context;
  const { bookkeeping, reasons } = changeLog.noise;
  const names = [...new Set(found)].filter((name) => !rulings.isNamed(name) && !bookkeeping.has(name));
  if (names.length === 0) return false;
  masks.leaveOut(names);
  for (const name of names) {
    bookkeeping.add(name);
    reasons.set(name, why);
  }
  recorder.add({ is: 'bookkeeping', names });
  for (const { ending, atMs: _, ...observed } of standingIn(recorder.log)) {
    const seen = loadObservation(ending);
    const { finding } = oracle.assess({ ...seen, bookkeeping: [...(seen.bookkeeping ?? []), ...names] });
    if (finding?.id === ending.id) continue;
    const { trial, retries, command, test, foundAfterMs, story, besides } = ending;
    const kept = { trial, retries, command, test, foundAfterMs, ...(story && { story }), ...(besides && { besides }) };
    recorder.add({ is: 'withdrawn', attempts: [observed.attempt] });
    recorder.add({ ...observed, ...(finding && { ending: { ...judgementIn(finding), ...kept } }) });
  }
  return true;
}
