/**
 * A difference may have nothing to do with the failure: the eleventh login removes a session, and a measured duration
 * grows with any delay. A customer for whom nothing fails shows that, and the attempt is then made again without it.
 */

import type { Learned } from '../../../baseline/index.ts';
import {
  columnsBetween,
  countsTries,
  type Effect,
  formsOn,
  isAmong,
  isOpen,
  isOutside,
  lineOf,
  minus,
  namesQuantity,
  namesState,
  pairsOf,
  seamName,
  tablesOf,
} from '../../../baseline/index.ts';
import { type Attempt, type Outcome, outcomeOf, type Task } from '../attempt/index.ts';
import type { Lane } from './lane.ts';

export async function* withNoiseControls(lane: Lane, attempt: Attempt, begin: () => Task<Outcome>): Task<Outcome> {
  for (;;) {
    const outcome = yield* begin();
    const { missed, mistake, seen } = outcome;
    if ((missed ?? mistake ?? seen.race ?? seen.busy) !== undefined || lane.instances.needsResetAfter(outcome))
      return outcome;
    const hasLearned = (yield* learnDurations(lane, attempt, outcome)) || (yield* learnDrift(lane, attempt, outcome));
    if (!hasLearned) return outcome;
  }
}

/** Each difference gets one control. */
function isUntried({ instances: { noise } }: Lane, keys: readonly string[]): boolean {
  const untried = keys.filter((key) => !noise.tried.has(key));
  for (const key of untried) noise.tried.add(key);
  return untried.length > 0;
}

/** The changes in stores that no fault-free run has had, not even in passing. */
const unfamiliarIn = ({ seen: { effects } }: Outcome, { states, path }: Learned): readonly Effect[] =>
  effects.filter((one) => one.kind === 'rows' && !isAmong(one, [...states.flat(), ...formsOn(path)]));

/** The trial may have caused it for all later customers, so a person is asked once about its table. */
async function* learnDrift(lane: Lane, { learned }: Attempt, outcome: Outcome): Task<boolean> {
  const own = isOpen(outcome.finding) ? unfamiliarIn(outcome, learned) : [];
  // A row that has only taken another form is no addition.
  const final = learned.states.at(-1) ?? [];
  const changed = tablesOf(minus(final, outcome.seen.effects));
  const added = own.filter(({ table }) => outcome.compared.told !== 'success' || !changed.includes(table));
  const keys = tablesOf(added).map((table) => `${learned.name} ${table}`);
  if (!isUntried(lane, keys)) return false;
  const control = yield* outcomeOf({ purpose: 'control', learned, retries: false });
  const isServed = control.compared.told === 'success' && control.finding?.kind === 'review';
  const extra = minus(control.seen.effects, final);
  const isOnlyMore = control.compared.without.length === 0 && !extra.some(isOutside);
  const drift = isServed && isOnlyMore ? unfamiliarIn(control, learned).filter((one) => isAmong(one, added)) : [];
  const { noise } = lane.instances;
  noise.drift.set(learned.name, [...(noise.drift.get(learned.name) ?? []), ...drift]);
  lane.recorder.ask(
    drift.map((one) => ({
      name: one.table,
      text: `later customers of ${learned.name} also leave ${lineOf(one)} without faults, which the first ones did not, so that is not compared`,
    })),
  );
  return drift.length > 0;
}

/** As `table.column`: the numbers that are higher than without faults, and that count nothing by their names. */
function grownIn({ seen: { effects, durations = [] } }: Outcome, { states }: Learned): readonly string[] {
  const final = states.at(-1) ?? [];
  const [missing, extra] = [minus(final, effects), minus(effects, final)];
  return [...pairsOf(missing, extra)].flatMap(([at, to]) => {
    const [usual, found] = [missing[at], extra[to]] as [Effect, Effect];
    return columnsBetween(usual, found)
      .filter((column) => Number(found.cells.get(column)) > Number(usual.cells.get(column)))
      .filter((column) => usual.kind === 'rows' && ![countsTries, namesQuantity, namesState].some((is) => is(column)))
      .map((column) => `${usual.table}.${column}`)
      .filter((name) => !durations.includes(name));
  });
}

async function* learnDurations(lane: Lane, { learned, trial }: Attempt, outcome: Outcome): Task<boolean> {
  const slowAt = trial?.planned[0]?.seam;
  const grown = grownIn(outcome, learned);
  if (slowAt === undefined || !isUntried(lane, grown)) return false;
  const control = yield* outcomeOf({ purpose: 'control', learned, retries: false, slowAt });
  // After a time-out the service may have repeated a write, and then the number is doubled.
  const usual = [...learned.seams, ...learned.unsteady].map(seamName);
  const hasUsualRequests = control.seams.every((seam) => usual.includes(seamName(seam)));
  if (control.compared.told !== 'success' || !hasUsualRequests) return false;
  const slowed = grownIn(control, learned).filter((name) => grown.includes(name));
  if (slowed.length === 0) return false;
  // If it is too high without the delay as well, the system has begun to count wrongly.
  const prompt = yield* outcomeOf({ purpose: 'control', learned, retries: false });
  const durations = slowed.filter(
    (name) => prompt.compared.told === 'success' && !grownIn(prompt, learned).includes(name),
  );
  for (const name of durations) lane.instances.noise.durations.add(name);
  return durations.length > 0;
}
