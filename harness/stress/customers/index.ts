/**
 * A run whose customers are judged by what they leave behind, with no `check`. The scheduler makes its attempts, as it
 * does for `harness explore`. This gives it copies of the system and a plan, and makes evidence of its journal.
 */
import { counted } from '../../../core/util/counted.ts';
import {
  forgetLastRun,
  type JourneySource,
  knownFileOf,
  type Rulings,
  readKnown,
  readRulings,
  tablesOf,
  usualAcceptFile,
} from '../../baseline/index.ts';
import { defaults, replayCommand } from '../../config/index.ts';
import { type Deployment, type PreparedRun, type Run, statedHorizonMs, withRelativePaths } from '../../run/index.ts';
import {
  confirmedBy,
  entriesOf,
  explorationOf,
  groupOf,
  type Log,
  openJournalOfLoad,
  progressOf,
  type WiredExploration,
  wireExploration,
} from '../../scheduler/index.ts';
import { type Made, type Step, storeCoverage } from '../coverage/index.ts';
import { effectsIn } from '../findings/index.ts';
import { Copies, type Copy } from './copies.ts';
import { CustomerLoad } from './load.ts';

export function rulingsOf({ config: { acceptFile = usualAcceptFile }, secrets }: PreparedRun): Rulings {
  // A mistake in the known file would otherwise show only after the whole load.
  readKnown(knownFileOf(acceptFile));
  return readRulings(acceptFile, secrets);
}

export interface Customers {
  /** The latest. */
  readonly copy: Copy;
  /** Writes `run.seen.effects`. Resolves with why no customer could be judged. */
  test(): Promise<readonly string[]>;
  close(): Promise<void>;
}

/** The system must have had no customer yet. */
export async function openCustomers(run: Run, deployment: Deployment, source: JourneySource): Promise<Customers> {
  const { config, clock, observer, directory, secrets, registry } = run;
  const { acceptFile = usualAcceptFile, failFast } = config;
  const [rulings, known] = [rulingsOf(run), readKnown(knownFileOf(acceptFile))];
  const copies = new Copies({ run, deployment }, source, rulings);
  const load = new CustomerLoad(run, copies, known);
  const journal = openJournalOfLoad(directory, secrets);
  // The data of a system that the run has not started are not its own.
  const ages = config.ages !== false && config.attach === undefined;
  const options = { hasNoTargetFile: false, only: [], skip: [], acceptFile, ages, allowWrites: false };
  const commandFor = (trial: string): string => {
    const step = load.planned.steps.find((one) => one.trial && [one.name, one.trial.name].includes(trial));
    return replayCommand(
      { ...withRelativePaths(config), ...(step && !run.isReplay && { only: [step.name] }) },
      registry.nemeses,
    );
  };
  let shown = '';
  const status = (phase: string): void => {
    const describe = (): readonly string[] => [...progressOf(wired.recorder, options, 1), ...run.activeFaults];
    if (phase !== shown) observer.phase(phase === 'trials' ? 'faults' : phase, describe);
    shown = phase;
  };
  const wired: WiredExploration = wireExploration({
    options: { ...options, failFast, clock, status, isKnown: known.has },
    horizonMs: statedHorizonMs(run) ?? defaults.horizonMs,
    ...{ rulings, source, load },
    canReset: config.attach === undefined,
    async start(number) {
      const copy = await copies.start(number);
      load.follow(copy);
      return copy.instance;
    },
    repeat: ({ name }) => ({ command: commandFor(name), test: '' }),
    note: observer.note,
    onEntry(entry, log) {
      journal([entry]);
      const confirmed = confirmedBy(entry, log);
      if (confirmed !== undefined) observer.note(confirmed);
    },
  });
  await wired.instances.open();
  return {
    get copy() {
      return copies.current;
    },
    close: () => copies.stop(),
    async test() {
      // Journeys in code have had a dry run.
      if (config.command === undefined) await forgetLastRun(await wired.instances.open());
      await wired.explore().catch((error: unknown) => {
        // What was confirmed until then must not be lost.
        if (!run.signal.aborted) throw error;
      });
      for (const text of source.notices ?? []) run.remarks.add({ text, preventsValid: false });
      return conclude(run, wired, load, commandFor);
    },
  };
}

function conclude(
  run: Run,
  { recorder: { log }, instances }: WiredExploration,
  load: CustomerLoad,
  commandFor: (trial: string) => string,
): readonly string[] {
  const { seen, remarks, observer } = run;
  const { notices, doubts, trials, notCompared = [] } = explorationOf(log);
  const unread = notCompared.map(({ name, why }) => `${name} (${why})`).join(', ');
  const starts = instances.starts > 1 ? [`the system was started ${instances.starts} times`] : [];
  for (const text of [...notices, ...starts]) remarks.add({ text, preventsValid: false });
  if (!log.some(({ is }) => is === 'crowded' || is === 'attempted')) return doubts;
  if (unread !== '') remarks.add({ text: `not compared: ${unread}`, preventsValid: false });

  seen.faults = seen.faults.toSorted((a, b) => a.startedAt - b.startedAt);
  if (run.plan.faults.length > 0) observer.note(counted`${seen.faults.length} fault[s] injected`);
  const soak = load.played.get(load.soak);
  const madeOf = (step: Step): Made => {
    if (step.trial === undefined)
      return soak?.madeOf(step) ?? { state: 'not hit', why: 'the run ended before it', faults: [] };
    const { name, status, why = '' } = trials.find((one) => one.name === step.trial?.name) ?? { name: '' };
    const isNeedless = entriesOf(log, 'untried').some(({ trial, as }) => trial === name && as.isRequired === false);
    if (status === 'made') return { state: 'hit', faults: faultsOf(log, name) };
    return { state: isNeedless ? 'does not apply' : 'not hit', why: why.replace('exploration', 'run'), faults: [] };
  };
  storeCoverage(run, load.planned, madeOf, soak ?? { schedule: [], faultsMs: 0 });

  const { masks, crowding, journeys } = instances;
  const usual = journeys
    .flatMap(({ states }) => states.at(-1) ?? [])
    .filter((one) => one.kind !== 'cache' && !masks.isIgnored(one.table));
  const isAlone = entriesOf(log, 'attempted').some(({ purpose }) => purpose === 'trial');
  const summed = usual.filter((one) => !isAlone && crowding?.observer.unowned.includes(groupOf(one)));
  const tables = { compared: tablesOf(usual.filter((one) => !summed.includes(one))), summed: tablesOf(summed) };
  const names = new Map([
    ...trials.flatMap(({ name }) => faultsOf(log, name).map((id) => [id, name] as const)),
    ...entriesOf(log, 'crowded').flatMap(({ faults }) => faults.map(({ id, name }) => [id, name] as const)),
  ]);
  const faults = seen.faults.map(({ id, nemesis }) => {
    const name = names.get(id) ?? nemesis;
    return { id, nemesis, name, command: commandFor(name) };
  });
  seen.effects = { ...effectsIn(log), ...tables, recording: { faults } };
  if (run.config.checkers?.includes('recovery') !== false) seen.recovery = { withinMs: load.recoverWithinMs };
  return [];
}

const faultsOf = (log: Log, trial: string): readonly string[] =>
  entriesOf(log, 'attempted').flatMap((one) => (one.trial === trial ? (one.faults ?? []) : []));
