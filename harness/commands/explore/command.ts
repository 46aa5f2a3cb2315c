/** `harness explore`, from its settings to its reports.  */

import { existsSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { defaults } from '../../config/index.ts';
import { prepareSource } from '../../customers/index.ts';
import { deploySystem, handlingOf, Instance, mendPools, Withdrawal } from '../../learn/index.ts';
import { type ExploreSettings, isWholeName, refuseImpossible } from '../../plan/index.ts';
import { knownFileOf, readKnown, readRulings, withoutKnown } from '../../rulings/index.ts';
import {
  createRunDirectory,
  expectOutput,
  partsWithoutEffect,
  type Registry,
  type RunIo,
  type RunResult,
  reportError,
  runLimits,
  startRunClock,
  statedHorizonMs,
} from '../../runs/index.ts';
import {
  changeSince,
  claim,
  confirmedBy,
  currentCommit,
  type Entry,
  explorationOf,
  folderOfLane,
  type Log,
  lessonStoreOf,
  type OtherLanes,
  openJournal,
  progressOf,
  readEarlier,
  recheckedIn,
  reportsDue,
  resultAfter,
  tellerOf,
  type WiredExploration,
  wireExploration,
} from '../../trials/index.ts';
import { finalLogs, logsSoFar } from './lanes.ts';
import { publish, publishSoFar } from './publish.ts';
import { commandFor, testFor } from './repeat.ts';

const unusedTarget = 'target.ts is not used; add --target target.ts if it describes this system';

export async function runExploration(
  settings: ExploreSettings,
  registry: Registry,
  io: RunIo,
  others?: OtherLanes,
  startedAt = Date.now(),
): Promise<RunResult> {
  const { options } = settings;
  const { acceptFile, changed } = options;
  const beganAt = options.lane?.beganAt ?? startedAt;
  const change = changed === undefined ? undefined : await changeSince(changed, settings.config.runsDirectory);
  const { prepared, source } = await prepareSource(settings, registry);
  const { secrets } = prepared;
  io.maskWith?.(secrets);
  const rulings = readRulings(acceptFile, secrets);
  const known = readKnown(knownFileOf(acceptFile));
  const config = { ...settings.config, ...defined({ kubeContext: prepared.config.kubeContext }) };
  refuseImpossible(options.only, source.journeys);
  const earlier = options.since === undefined ? undefined : await readEarlier(options.since);
  const rechecking = options.recheck && { earlier: await readEarlier(options.recheck.run), ids: options.recheck.ids };
  const { ages, renew, notices: ofAttaching } = handlingOf(settings, source);
  const commit = await currentCommit();
  const clock = startRunClock();
  const spentMs = Date.now() - beganAt;
  const horizonMs = statedHorizonMs(prepared) ?? defaults.horizonMs;
  const deadline = deadlineOf(options.budgetMs, horizonMs, spentMs);
  const signal = AbortSignal.any([io.signal, deadline.signal]);
  const directory = createRunDirectory(folderOfLane(options) ?? config.runsDirectory, config.name, clock.startedAtIso);
  io.announceRunDirectory(directory);
  const journal = openJournal(directory, { config, options }, secrets);
  expectOutput(directory, secrets);
  let unused: readonly string[] | undefined;
  let phase = 'deploy';
  let phaseAt = 0;
  let { claims } = options;
  const phasesMs: Record<string, number> = {};
  const observer = io.observe(
    { ...config, describe: () => progressOf(recorder, options, others?.count ?? 1) },
    clock.now,
  );
  // Each trial would print its fault and its phases.
  const ofInstances = {
    ...observer,
    phase: () => undefined,
    note: (text: string) => void ((phase === 'deploy' || config.verbose) && observer.note(text)),
  };
  const ports = { areLeftOut: options.lane !== undefined, used: new Set<number>() };
  const place = { directory, clock, signal, observer: ofInstances, limits: runLimits, ports };
  const status = (next: string): void => {
    if (next !== phase) observer.phase(next);
    phasesMs[phase] = Math.round((phasesMs[phase] ?? 0) + (clock.now() - phaseAt) / 1e6);
    phase = next;
    phaseAt = clock.now();
  };
  const isOwn = (trial: string): boolean => claims === undefined || claim(claims, options.lane?.index ?? 1, trial);
  const tell = tellerOf(options.lane !== undefined, io, secrets, observer.note);
  const isReportDue = reportsDue();
  async function onPause(): Promise<void> {
    if (options.lane !== undefined || !isReportDue(recorder.log, others?.findings ?? 0)) return;
    const soFar = await logsSoFar(others?.all ?? [], recorder.log);
    await publishSoFar(run, explorationOf([...recorder.log, ...soFar, ...(soFar.length > 0 ? [joined] : [])]), io);
  }
  const { only, skip } = options;
  const shard = source.isOfShard ? undefined : options.shard;
  const joined: Entry = { is: 'joined', atMs: 0, choice: { only, skip, shard }, gaps: [] };
  const { recorder, instances, explore }: WiredExploration = wireExploration({
    options: {
      ...options,
      ages,
      failFast: config.failFast,
      clock,
      status,
      secrets,
      earlier,
      change,
      spentMs,
      onDone: deadline.lift,
      rechecking,
      others,
      claim: isOwn,
      isKnown: known.has,
      onPause,
    },
    horizonMs,
    lessons: lessonStoreOf({
      ...{ options, directory, signal },
      shaping: [commandFor(settings.config, options, ''), horizonMs, source.journeys],
      earlier: () => runsToLearnFrom(settings, directory),
    }),
    commit,
    rulings,
    source,
    done: settings.done,
    canReset: renew !== undefined,
    async start(number) {
      if (number > 1) await renew?.(place);
      const own = { ...place, directory: path.join(directory, `copy-${number}`) };
      const hasLanes = options.lane !== undefined || others?.areAskedFor === true;
      const access = { rulings, allowWrites: options.allowWrites, hasLanes };
      const isFirst = number === 1 && options.lane === undefined;
      const findsLines = options.findsLines !== false && (isFirst ? 'by hooks' : 'in logs');
      const instance = new Instance(await deploySystem(prepared, own, source, access, findsLines));
      if (config.attach !== undefined)
        await mendPools(instance, config, source.journeys).catch(async (error: unknown) => {
          await instance.system.close();
          throw error;
        });
      return instance;
    },
    repeat: ({ name, journey }) => ({
      command: commandFor(config, options, name),
      test: testFor(config, options, journey, name),
    }),
    note: observer.note,
    noteFinding: (text) => tell({ is: 'sighted', text }),
    onEntry(entry, log) {
      journal([entry]);
      if (entry.is === 'planned') tell({ is: 'planned' });
      const confirmed = confirmedBy(entry, log);
      if (confirmed !== undefined) tell({ is: 'confirmed', text: confirmed });
      const result = config.verbose ? resultAfter(entry, log) : undefined;
      if (result !== undefined) observer.note(result);
    },
  });
  const adviseToResume = (): void => {
    const whole = options.claims === undefined ? directory : path.dirname(options.claims);
    if (!io.signal.aborted) recorder.add({ is: 'overdue' });
    const advice = changed === undefined ? `; continue with: harness explore --resume ${whole}` : '';
    recorder.doubt(`${io.signal.aborted ? 'it was stopped' : 'the budget was used up'}${advice}`);
  };
  const run = { ...prepared, clock, directory, observer, again: commandFor(config, options) };
  const ofGuesses = [
    ...(source.notices ?? []),
    ...(options.hasNoTargetFile && existsSync('target.ts') ? [unusedTarget] : []),
  ];
  let ofLanes: Log = [];
  let isOver = true;
  try {
    for (const text of ofGuesses) observer.note(text);
    observer.phase(phase);
    const shareAt = (folder: string | undefined): void => {
      claims = folder;
    };
    await others?.begin({
      settings: { config, options },
      prepared,
      directory,
      beganAt,
      shareAt,
      usedPorts: ports.used,
      nowMs: () => recorder.nowMs,
      // The first entry has the trials that have passed earlier.
      beginning: () => recorder.log.slice(0, 1),
      note: observer.note,
      notice: (text) => recorder.notice(text),
    });
    if (await explore()) {
      const { endings } = withoutKnown(known.mark(explorationOf(recorder.log)));
      isOver = config.failFast && endings.some((one) => verdictOfEnding(one) === 'invalid');
      if (isWhole(options)) unused = rulings.unused();
    }
    if (signal.aborted) adviseToResume();
  } catch (error) {
    if (error instanceof Withdrawal) tell({ is: 'withdrawn', why: error.message });
    else if (signal.aborted) adviseToResume();
    else {
      await reportError(run, error, io);
      throw error;
    }
  } finally {
    deadline.lift();
    status(others?.all.length ? 'other lanes' : phase);
    ofLanes = await finalLogs((await others?.join(isOver && !deadline.signal.aborted)) ?? [], recorder);
    // A phase is counted when the next begins, and none follows this one.
    status(phase);
    observer.stop();
  }
  const notices = [
    ...ofGuesses,
    ...ofAttaching,
    ...partsWithoutEffect(prepared),
    ...prepared.registry.checkers.flatMap((one) =>
      registry.checkers.includes(one) ? [] : `only \`harness test\` asks the checker ${one.name}`,
    ),
    ...(instances.starts > 1 ? [`the system was started ${instances.starts} times`] : []),
  ];
  for (const text of notices) recorder.notice(text);
  recorder.add({ is: 'ended', ...defined({ unused }), phasesMs });
  const isShared = claims !== undefined && options.lane === undefined;
  const ofOthers: Log = isShared ? [...ofLanes, joined] : [];
  journal(ofOthers);
  const exploration = explorationOf([...recorder.log, ...ofOthers]);
  const rechecked = rechecking && recheckedIn(secrets.shown(exploration), rechecking, recorder.log);
  return publish(run, { ...exploration, ...defined({ rechecked }) }, io, [
    ...instances.leftovers,
    ...(others?.leftovers ?? []),
  ]);
}

const earlierRunsMax = 20;

function runsToLearnFrom({ options, done }: ExploreSettings, directory: string): readonly string[] {
  const repeatsTrials = options.only.length > 0 && options.only.every(isWholeName);
  // Lessons have the marks of the change that they were learned for.
  if ((!repeatsTrials && done.length === 0) || options.changed !== undefined) return [];
  const runs = path.dirname(directory);
  const names = readdirSync(runs, { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? one.name : []));
  return names
    .sort()
    .slice(-earlierRunsMax)
    .reverse()
    .map((name) => path.join(runs, name));
}

const isWhole = ({ only, skip, shard, changed }: ExploreSettings['options']): boolean =>
  only.length + skip.length === 0 && (shard ?? changed) === undefined;

/** A timer can't be set for longer. */
const timerMsMax = 2 ** 31 - 1;

/** `verdict/budget.ts` plans to be done before it. */
function deadlineOf(
  budgetMs: number | undefined,
  horizonMs: number,
  spentMs: number,
): { signal: AbortSignal; lift(): void } {
  const overdue = new AbortController();
  const leftMs = (budgetMs ?? Number.POSITIVE_INFINITY) + 2 * horizonMs - spentMs;
  const end = (): void => overdue.abort(new Error('the budget was used up'));
  const timer = leftMs > timerMsMax ? undefined : setTimeout(end, Math.max(0, leftMs)).unref();
  return { signal: overdue.signal, lift: () => clearTimeout(timer) };
}
