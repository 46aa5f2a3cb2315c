/** From the nemeses of a run, or from its schedule, to the entries of its plan. */
import { isDeepStrictEqual } from 'node:util';
import { isDrawn } from '../../../../core/evidence/pairs.ts';
import { defined } from '../../../../core/util/defined.ts';
import { defaultsOf, type PlannedFault } from '../../../../nemesis/index.ts';
import { membersOfAll } from '../../../config/index.ts';
import { jobError } from '../../../plan/index.ts';
import { entryNamed, type Run } from '../../../runs/index.ts';
import { withOneNameForScripts } from '../../../workloads/index.ts';
import { anywhere, type Entry, isStep, omitted, questionsIn, type Step } from './entry.ts';
import { narrowed, remarksOnPatterns } from './narrow.ts';

export interface Plan {
  /** In the order of the journeys. */
  readonly entries: readonly Entry[];
  /** Those that get a fault, in the order in which they do. */
  readonly steps: readonly Step[];
  /** The faults that are no part of the plan, and come at their times. */
  readonly timed: readonly PlannedFault[];
}

/** Empty if the nemesis has no trials. */
type EntriesOf = (fault: PlannedFault) => readonly Entry[];

/** Only a random fault reads these, so the plan has one if the user has set them. */
const ofRandomAim = ['count', 'times', 'windowMs'];

/**
 * The order of the faults that aim by themselves. Kills come last, because a restart ends timers in memory and runs
 * start-up code. Either could hide what an earlier fault has done. A declared storm is the exception: its checker takes
 * the rest of the load for the recovery.
 */
const phaseOf = ({ nemesis, trial }: Step): number =>
  nemesis === 'retry-storm' && trial === undefined ? 4 : ['pause-leader', 'retry-storm', 'kill'].indexOf(nemesis) + 1;

/** `scheduled`: what the run would inject without a plan. `narrow`: leaves out more than its flags do. */
export function planOf(
  run: Run,
  scheduled: readonly PlannedFault[],
  entriesOf: EntriesOf = () => [],
  narrow = (entries: readonly Entry[]): readonly Entry[] => entries,
): Plan {
  if (run.isReplay) return replayOf(scheduled, entriesOf, run);
  const { config, registry, inapplicable = [], remarks } = run;
  const all: Entry[] = inapplicable.map(({ nemesis, why }) => omitted(anywhere(nemesis), 'does not apply', why));
  let timed = scheduled;
  for (const { name: nemesis, options } of config.nemeses) {
    const own = entriesOf({ id: `${nemesis}-1`, nemesis, atMs: 0, options });
    if (entryNamed(registry.nemeses, 'nemesis', nemesis).isOnlyPlanned) {
      timed = timed.filter((one) => one.nemesis !== nemesis);
      all.push(...(own.length > 0 ? own : [omitted(anywhere(nemesis), 'does not apply', 'the run has no trials')]));
      continue;
    }
    const isInPlan = own.some(isStep) || questionsIn(own).length > 0;
    // Options may name what no customer writes, such as a read or a database's node. Those faults keep their times.
    const namesNoSeam = !isInPlan && own.some((one) => !isStep(one) && one.isByOptions);
    if (namesNoSeam)
      remarks.add({
        text: `the options of ${nemesis} name no seam of the plan, so it aims by chance`,
        preventsValid: false,
      });
    if (!isInPlan && !(config.isAll && membersOfAll.includes(nemesis))) continue;
    timed = timed.filter((one) => isDrawn(one) || one.nemesis !== nemesis || !isDeepStrictEqual(one.options, options));
    const defaults = defaultsOf(entryNamed(registry.nemeses, 'nemesis', nemesis));
    const isSet = (option: string): boolean => options[option] !== defaults[option];
    const isByChance = isInPlan ? ofRandomAim.some(isSet) : own.length === 0 || namesNoSeam;
    all.push(...own, ...(isByChance ? [{ ...anywhere(nemesis), options }] : []));
  }
  // `all` has these trials too. But a run can't tell at its start that it has no periodic job, so it claims nothing.
  if (config.isAll) all.push(...entriesOf({ id: jobError.name, nemesis: jobError.name, atMs: 0, options: {} }));
  // A nemesis may be given twice, each time for other seams, and two nemeses may share a trial.
  const byName = Map.groupBy(all, ({ name }) => name);
  const isNeeded = (entry: Entry): boolean => {
    const same = byName.get(entry.name) ?? [];
    return (isStep(entry) && entry.trial === undefined) || (same.find(isStep) ?? same[0]) === entry;
  };
  const entries = narrow(narrowed(all.filter(isNeeded), config));
  for (const remark of remarksOnPatterns(entries, config)) remarks.add(remark);
  return { entries, steps: inOrder(entries.filter(isStep)), timed };
}

/** One line of code may send several requests, and mostly has the same bug in all. So each line comes once first. */
function inOrder(steps: readonly Step[]): readonly Step[] {
  const ranked = steps.toSorted((a, b) => (a.trial?.rank ?? 0) - (b.trial?.rank ?? 0));
  const lineOf = ({ name, trial }: Step): string => {
    const [first] = trial?.planned ?? [];
    return first?.seam.sites?.length ? JSON.stringify([first.kind.name, first.seam.sites]) : name;
  };
  const firsts = new Set([...Map.groupBy(ranked, lineOf).values()].map(([first]) => first));
  return ranked.toSorted((a, b) => phaseOf(a) - phaseOf(b) || Number(firsts.has(b)) - Number(firsts.has(a)));
}

/** The faults of a stored schedule find their seams again by their names. */
function replayOf(scheduled: readonly PlannedFault[], entriesOf: EntriesOf, { config: { shard }, secrets }: Run): Plan {
  const byChoice = new Map<string, readonly Entry[]>();
  const byTrial = new Map(scheduled.flatMap((fault) => (fault.trial ? [[fault.trial, fault] as const] : [])));
  const all = [...byTrial].map(([trial, fault]): Entry => {
    const { nemesis, options } = fault;
    const choice = JSON.stringify([nemesis, options]);
    const own = byChoice.get(choice) ?? entriesOf(fault);
    byChoice.set(choice, own);
    const wanted = withOneNameForScripts(trial);
    const steps = own.filter(isStep);
    const isWanted = (name: string | undefined): boolean => name === wanted || secrets.storedValues(name) === wanted;
    const step = steps.find(({ name }) => isWanted(name)) ?? steps.find(({ trial }) => isWanted(trial?.alias));
    return step ?? omitted({ name: trial, nemesis, seam: trial }, 'not hit', 'this system has no such seam');
  });
  const entries = narrowed(all, defined({ shard }));
  return { entries, steps: entries.filter(isStep), timed: scheduled.filter(({ trial }) => trial === undefined) };
}
