/**
 * A difference may have nothing to do with the failure: a service that starts registers itself, a measured duration
 * grows with any delay, and the eleventh login removes a session. An experiment in which no request fails shows that,
 * and adds it to `Noise`. The attempt is then made again. Each `learn…` resolves with whether it has added anything.
 */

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
  type OddRead,
  pairsOf,
  statusField,
  tableOfRead,
  tablesOf,
} from '../../../../checkers/effects/index.ts';
import type { Question } from '../../../../core/evidence/exploration.ts';
import { type Disturbance, type Learned, learnSideEffects, mayBeSideEffect } from '../../../learn/index.ts';
import { isTableOf, objectsOf, seamName, unawaitedWrites } from '../../../plan/index.ts';
import {
  type Attempt,
  type AttemptContext,
  type Outcome,
  outcomeOf,
  readBack,
  readLateChanges,
  recordLate,
  recordLateEnds,
  type Task,
  withReadings,
} from '../attempt/index.ts';
import { differsOnlyIn, learnRetryMarks, learnTokens, mayHaveTokens } from './bookkeeping.ts';
import type { Lane } from './lane.ts';

export async function* withoutNoise(
  lane: Lane,
  attempt: Attempt,
  begin: (attempt: Attempt) => Task<Outcome>,
): Task<Outcome> {
  for (;;) {
    const outcome = yield* begin({ ...attempt, endsEarly: await atUntestedTokens(lane, attempt) });
    if (outcome.isEarly) {
      yield* learnTakeover(lane, attempt, outcome);
      continue;
    }
    if (await learnRestarts(lane, outcome)) continue;
    if (lane.instances.needsResetAfter(outcome)) return outcome;
    const isComparable = (outcome.missed ?? outcome.mistake ?? outcome.seen.race ?? outcome.seen.busy) === undefined;
    if (isComparable && (await learnRetryMarks(lane, attempt, outcome))) continue;
    if (isComparable && (yield* learnTakeover(lane, attempt, outcome))) continue;
    if (isComparable && (yield* learnCursors(lane, attempt, outcome))) continue;
    if (isComparable && (yield* learnDurations(lane, attempt, outcome))) continue;
    if (isComparable && (yield* learnDrift(lane, attempt, outcome))) continue;
    return yield* withoutCommonReadings(lane, attempt, outcome);
  }
}

export async function* withoutFaults(lane: Lane, learned: Learned, purpose: Attempt['purpose']): Task<Outcome> {
  for (;;) {
    const outcome = yield* outcomeOf({ purpose, learned, retries: false });
    if (!(await learnRestarts(lane, outcome))) return outcome;
  }
}

/** An experiment is made once for each subject. From now on these count as tried. */
function isUntried({ experiments }: Lane, experiment: string, subjects: readonly string[]): boolean {
  const { size } = experiments;
  for (const subject of subjects) experiments.add(`${experiment} ${subject}`);
  return experiments.size > size;
}

/** Restarts or pauses the same nodes with no customer. The work that the attempt had left is done by now. */
async function learnRestarts(lane: Lane, outcome: Outcome): Promise<boolean> {
  const { findingInStores: finding, changes } = outcome;
  if (!isOpen(finding) || lane.instances.needsResetAfter({ finding })) return false;
  const context = await lane.instances.open();
  if (!changes.some((change) => mayBeSideEffect(context, change))) return false;
  const { timesheet } = lane.recorder;
  for (const disturbance of disturbancesIn(context, outcome)) {
    if (!isUntried(lane, disturbance.does, [context.instance.roleOf(disturbance.node)])) continue;
    const hasLearned = await timesheet.during('control', () => learnSideEffects(context, disturbance, changes));
    await readLateChanges(context);
    if (hasLearned) return true;
  }
  return false;
}

function disturbancesIn({ instance }: AttemptContext, { ends, paused }: Outcome): readonly Disturbance[] {
  const { state, isAttached, restartsSlowly } = instance.system;
  const restarts = ends.flatMap(({ node, how }): Disturbance | [] => {
    const mayKill = how === 'killed' || (how === 'crashed' && !isAttached && !restartsSlowly);
    return mayKill && !state.stores.includes(instance.roleOf(node)) ? { does: 'kill', node } : [];
  });
  // The end of a leader leads to a takeover too, but only once its lease is over. A restart doesn't wait for that.
  const takeovers = restarts.flatMap(({ node }): Disturbance | [] =>
    !restartsSlowly && instance.nodesOf(instance.roleOf(node)) > 1 ? { does: 'pause', node } : [],
  );
  return [...restarts, ...(paused === undefined ? takeovers : [paused])];
}

/** A lease that has changed hands raises tokens for good, so a wait of a horizon would change nothing. */
async function atUntestedTokens(lane: Lane, { learned, trial }: Attempt): Promise<Attempt['endsEarly']> {
  if (lane.load === undefined || trial === undefined) return undefined;
  const context = await lane.instances.open();
  return (look) => {
    const names = mayHaveTokens(context, learned, look);
    const isUntested = names.some((name) => !lane.experiments.has(`tokens ${name}`));
    return isUntested && isOpen(look.finding) && differsOnlyIn(context, look, names);
  };
}

/** After a takeover, the next customer shows what that has changed for all. */
async function* learnTakeover(lane: Lane, { learned }: Attempt, outcome: Outcome): Task<boolean> {
  const { finding, paused, ends } = outcome;
  if (!isOpen(finding) || (paused ?? ends[0] ?? lane.load) === undefined) return false;
  const context = await lane.instances.open();
  if (!isUntried(lane, 'tokens', mayHaveTokens(context, learned, outcome))) return false;
  const endsEarly: Attempt['endsEarly'] = (look) => differsOnlyIn(context, look, mayHaveTokens(context, learned, look));
  const later = yield* outcomeOf({ purpose: 'control', learned, retries: false, endsEarly });
  return learnTokens(lane, learned, later, outcome.changes);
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
  if (!isUntried(lane, 'drift', keys)) return false;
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

/** A total that has lost a step stays short for good. A cursor jumps to the next customer's row. */
async function* learnCursors(lane: Lane, { learned }: Attempt, { finding, seen }: Outcome): Task<boolean> {
  if (!isOpen(finding) || finding.kind !== 'lost') return false;
  const name = `${finding.harmed?.table}.${finding.harmed?.column}`;
  if (!seen.followers?.includes(name) || !isUntried(lane, 'next customer', [finding.id])) return false;
  const control = yield* outcomeOf({ purpose: 'control', learned, retries: false });
  if (control.compared.told !== 'success' || control.finding !== undefined) return false;
  const { masks, noise } = lane.instances;
  // The live revision of a page catches up too. But the answer waits for that write, and so has promised it.
  const unawaited = [learned.seams, control.seams].flatMap(unawaitedWrites).flatMap(objectsOf);
  const changes = control.changes.filter(({ table }) => unawaited.some((object) => isTableOf(object, table)));
  const found = masks.references.caughtUpIn(changes).filter((one) => !noise.cursors.has(one));
  for (const one of found) noise.cursors.add(one);
  return found.length > 0;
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
  if (slowAt === undefined || !isUntried(lane, 'delay', grown)) return false;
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

/**
 * A read may show what other trials have left, or what a restart changes, such as a session in memory. So a customer
 * without faults reads too, after the same restarts. What both read is no ending of this attempt.
 */
async function* withoutCommonReadings(lane: Lane, { learned }: Attempt, outcome: Outcome): Task<Outcome> {
  const own = outcome.oddReadings;
  if (own === undefined || lane.instances.needsResetAfter(outcome)) return outcome;
  const served = yield* withoutFaults(lane, learned, 'control');
  const context = await lane.instances.open();
  const compared = await lane.recorder.timesheet.during('control', async () => {
    const usual = learned.reads?.usual;
    if (usual === undefined || served.compared.told !== 'success') return outcome;
    const hasRestarted = await restartKilled(lane, learned, outcome);
    const attempt = { purpose: 'control', learned, retries: false } as const;
    const { oddReadings = [], oddReads = [], late } = await readBack(context, attempt, { ...served, late: [] });
    recordLate(context, late);
    // A read that fails for everybody is harm.
    usual.learn(new Map([...oddReadings].filter(([, { status }]) => status > 0 && status < 500)));
    if (!hasRestarted) context.recorder.ask(oddReads.flatMap(questionsOn));
    return withReadings(context, outcome, usual, own);
  });
  await recordLateEnds(context);
  return compared;
}

/** Resolves with whether there was a node to restart. */
async function restartKilled(lane: Lane, { name }: Learned, { ends }: Outcome): Promise<boolean> {
  const context = await lane.instances.open();
  const { instance } = context;
  const killed = [...new Set(ends.flatMap(({ node, how }) => (how === 'killed' ? node : [])))];
  const roles = killed.map(instance.roleOf).filter((role) => isUntried(lane, `reads of ${name}`, [role]));
  if (roles.length === 0) return false;
  for (const node of killed) if (roles.includes(instance.roleOf(node))) await instance.system.stop(node);
  await instance.settle();
  await readLateChanges(context);
  return true;
}

/** The fault may also have spoilt the read for all later customers, and only a person can tell. */
function questionsOn({ name, is, fields }: OddRead): readonly Question[] {
  if (is === 'failing') return [];
  const [first, second] = fields.map(({ field }) => field);
  const isOneField = is === 'other' && first !== undefined && first !== statusField && second === undefined;
  const key = isOneField ? `${tableOfRead(name)}.${first}` : tableOfRead(name);
  const shown = is === 'stale' ? 'an earlier state' : `another ${first ?? 'response'}`;
  const text = `after a trial, ${name} shows ${shown} to customers without faults too; if it shows what others have left, ignore ${key}`;
  return [{ name: key, text }];
}
