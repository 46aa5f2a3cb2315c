/** From what an attempt at a race has seen to its finding. */
import { breaksPromise } from '../../../core/evidence/exploration.ts';
import { type Effect, leavingOut, lineOf, minus, stepInWords } from '../model/index.ts';
import { countsTries, holdsRetries, type Rulings } from '../policy/index.ts';
import { type Compared, compare, type Tables } from './compare.ts';
import { judge, type Wrong } from './failure-rules.ts';
import { type Assessment, findingOf, type Seen } from './finding.ts';
import { judgeRace } from './race-rules.ts';
import { differencesFrom, type RaceSeen, raceWithout, sides } from './serial-orders.ts';

/** `suspectsIn`: the names of what may be bookkeeping. */
export function assessRace(
  given: Seen,
  whole: RaceSeen,
  rulings: Rulings,
  suspectsIn: (effects: readonly Effect[]) => readonly string[],
): Assessment {
  const seen = { ...given, effects: leavingOut(given.effects, rulings.isIgnored) };
  const known = raceWithout(whole, rulings.isIgnored);
  // A stale key is what a race leaves in a cache, so keys are compared.
  const names = suspectsIn(
    [seen, ...known.orders].flatMap(({ effects }) => effects.filter(({ kind }) => kind !== 'cache')),
  );
  const isSuspected = (name: string): boolean => names.includes(name);
  const [effects, race] = [leavingOut(seen.effects, isSuspected), raceWithout(known, isSuspected)];
  const suspects = names.filter(
    (name) => !known.orders.some((order) => partOf(order.effects, name) === partOf(seen.effects, name)),
  );
  const mayRetry = suspects.some((name) => holdsRetries(name) || countsTries(name));
  const { nearest, wrong: ofState } = judgeRace(effects, race, mayRetry);
  const tables: Tables = {
    isWritten: (table) => race.orders.some((order) => order.effects.some((one) => one.table === table)),
    isNamed: rulings.isNamed,
  };
  const { missing, extra } = differencesFrom(nearest, effects, race);
  const against = (ending: readonly Effect[], state: readonly Effect[]): Compared =>
    compare([], ending, { steps: [], states: [state], path: [] }, tables);
  const { compared: rows, differences } = against(effects, [...minus(effects, extra), ...missing]);
  const steps = sides.flatMap(
    (side) => race.told[side]?.slice(-1).map((step) => `${race.actors[side]}: ${stepInWords(step)}`) ?? [],
  );
  const told = race.told.flat().some((step) => step?.outcome === 'no answer') ? 'no answer' : 'success';
  const compared = { ...rows, told, steps } as const;
  const blank = against([], []);
  const wrong = worseOf(ofState, judge({ ...seen, ...blank.compared, ...blank.differences }), seen);
  const finding =
    wrong &&
    findingOf(seen, { compared, differences: { ...differences, unfamiliar: differences.extra } }, wrong, rulings);
  return { compared, finding, suspects };
}

/** `other`: what the state doesn't show, such as a failed check, or a system that never comes to rest. */
function worseOf(ofState: Wrong | undefined, other: Wrong | undefined, { failedCheck }: Seen): Wrong | undefined {
  if (other === undefined || ofState === undefined) return other ?? ofState;
  return other.kind === 'check' && breaksPromise(ofState)
    ? { ...ofState, summary: `${failedCheck}: ${ofState.summary}` }
    : other;
}

/** The rows of a table, or the values of a `table.column`. */
function partOf(effects: readonly Effect[], name: string): string {
  const values = effects.flatMap(({ table, cells }) =>
    name.startsWith(`${table}.`) ? (cells.get(name.slice(table.length + 1)) ?? []) : [],
  );
  return [...effects.filter(({ table }) => table === name).map(lineOf), ...new Set(values)].sort().join('\n');
}
