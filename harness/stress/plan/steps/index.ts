/** From the nemeses of a run, or from its schedule, to the entries of its plan. */
import { isDeepStrictEqual } from 'node:util';
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import { groupBy } from '../../../../core/util/group-by.ts';
import { defaultsOf, type PlannedFault } from '../../../../nemesis/index.ts';
import { membersOfAll } from '../../../config/index.ts';
import { withOneNameForScripts } from '../../../load/index.ts';
import { entryNamed } from '../../../run/index.ts';
import { narrowed } from '../narrow.ts';
import { anywhere, type Entry, isStep, omitted, phaseOf, type Step } from '../step.ts';
import { pauseSteps } from './pauses.ts';
import { stepsAtSeams } from './seams.ts';
import type { Knowledge, Setting } from './setting.ts';
import { stormSteps } from './storms.ts';
import { randomSteps, unaimedStep } from './unaimed.ts';

export type { Knowledge, Setting } from './setting.ts';
export { restMs } from './unaimed.ts';

export interface Plan {
  /** In the order of the journeys. */
  readonly entries: readonly Entry[];
  /** Those that get a fault, worst first. */
  readonly steps: readonly Step[];
  /** What is repeated if `--time` outlasts the plan. */
  readonly spare: readonly Step[];
  /** The faults that are no part of the plan, and come at their times. */
  readonly timed: readonly PlannedFault[];
}

type Planner = (fault: PlannedFault, setting: Setting, known: Knowledge) => readonly Entry[];

const planners: Readonly<Record<string, Planner>> = {
  'lost-response': stepsAtSeams,
  'lost-request': stepsAtSeams,
  'pause-leader': pauseSteps,
  'retry-storm': stormSteps,
  kill: stepsAtSeams,
};

/** Only a random fault reads these, so the plan has one if the user has set them. */
const ofRandomAim = ['count', 'times', 'windowMs'];

/** Empty if the nemesis has no plan, or if the target describes what it needs. */
function entriesOf(fault: PlannedFault, setting: Setting): readonly Entry[] {
  const { run, known } = setting;
  const nemesis = entryNamed(run.registry.nemeses, 'nemesis', fault.nemesis);
  const isDescribed = nemesis.observed !== undefined && Reflect.get(run.target, nemesis.observed.unless) !== undefined;
  if (known === undefined || isDescribed) return [];
  return (
    planners[fault.nemesis]?.({ ...fault, options: { ...defaultsOf(nemesis), ...fault.options } }, setting, known) ?? []
  );
}

/** `scheduled`: what the run would inject without a plan. */
export function planOf(scheduled: readonly PlannedFault[], setting: Setting): Plan {
  const { config, registry, inapplicable = [] } = setting.run;
  const all: Entry[] = inapplicable.map(({ nemesis, why }) => omitted(anywhere(nemesis), 'does not apply', why));
  const random: Step[] = [];
  let timed = scheduled;
  for (const { name: nemesis, options } of config.nemeses) {
    const fault = { id: `${nemesis}-1`, nemesis, atMs: 0, options };
    const own = entriesOf(fault, setting);
    const hasSteps = own.some(isStep);
    // Options may name what no customer writes, such as a read or a database's node. Those faults keep their times.
    if (!hasSteps && own.some((one) => !isStep(one) && one.state === 'left out'))
      setting.run.remarks.add({
        text: `the options of ${nemesis} name no seam of the plan, so it aims by chance`,
        preventsValid: false,
      });
    if (!hasSteps && !(config.isAll && membersOfAll.includes(nemesis))) continue;
    timed = timed.filter((one) => isDrawn(one) || one.nemesis !== nemesis || !isDeepStrictEqual(one.options, options));
    const defaults = defaultsOf(entryNamed(registry.nemeses, 'nemesis', nemesis));
    const isSet = (option: string): boolean => options[option] !== defaults[option];
    const isByChance = hasSteps
      ? ofRandomAim.some(isSet)
      : own.length === 0 || own.some((one) => !isStep(one) && one.state === 'left out');
    all.push(...own, ...(isByChance ? [unaimedStep(fault, setting)] : []));
    if (hasSteps && (config.only ?? config.skip) === undefined) random.push(...randomSteps(fault, setting));
  }
  // A nemesis may be given twice, each time for other seams.
  const isNeeded = (entry: Entry): boolean =>
    isStep(entry) ||
    (all.find((one) => one.name === entry.name && isStep(one)) ?? all.find(({ name }) => name === entry.name)) ===
      entry;
  const entries = narrowed(all.filter(isNeeded), config);
  const ranked = entries.filter(isStep).toSorted((a, b) => a.rank - b.rank);
  // The kills of one role stay together, since the customers are judged before each further role.
  const steps = [...groupBy(ranked, ({ killed }) => killed).values()].flat().sort((a, b) => phaseOf(a) - phaseOf(b));
  return { entries, steps, spare: [...random, ...steps], timed };
}

/** The faults of a stored schedule find their seams again by their names. */
export function replayOf(scheduled: readonly PlannedFault[], setting: Setting): Plan {
  const byChoice = new Map<string, readonly Entry[]>();
  const entries = scheduled.flatMap((fault): Entry | [] => {
    const { trial, nemesis, options } = fault;
    if (trial === undefined) return [];
    const choice = JSON.stringify([nemesis, options]);
    const own = byChoice.get(choice) ?? entriesOf(fault, setting);
    byChoice.set(choice, own);
    const step = own.filter(isStep).find(({ name }) => withOneNameForScripts(name) === withOneNameForScripts(trial));
    return step
      ? { ...step, scheduled: fault }
      : omitted({ name: trial, nemesis, seam: trial }, 'not hit', 'this system has no such seam');
  });
  return {
    entries,
    steps: entries.filter(isStep),
    spare: [],
    timed: scheduled.filter(({ trial }) => trial === undefined),
  };
}
