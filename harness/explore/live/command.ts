/** `harness explore`, from its settings to its reports.  */

import { existsSync } from 'node:fs';
import path from 'node:path';
import { verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { defaults } from '../../config/index.ts';
import {
  createRunDirectory,
  partsWithoutEffect,
  type Registry,
  type RunIo,
  type RunResult,
  reportError,
  runLimits,
  startRunClock,
  statedHorizonMs,
} from '../../run/index.ts';
import {
  type Entry,
  type ExploreSettings,
  explorationOf,
  knownFileOf,
  type Log,
  readKnown,
  readRulings,
  recheckedIn,
  refuseImpossible,
  withoutKnown,
} from '../logic/index.ts';
import {
  claim,
  commandFor,
  confirmedBy,
  currentCommit,
  folderOfLane,
  type LanePart,
  lessonStoreOf,
  type OtherLanes,
  openJournal,
  progressOf,
  publish,
  publishSoFar,
  readEarlier,
  reportsDue,
  resultAfter,
  seenFrom,
  testFor,
} from './record/index.ts';
import { prepareSource } from './sources/index.ts';
import { deploySystem, handlingOf, Instance, mendPools, refuseWithoutReaders } from './system/index.ts';
import { type WiredExploration, wireExploration } from './wiring.ts';

const unusedTarget = 'target.ts is not used; add --target target.ts if it describes this system';

export async function runExploration(
  settings: ExploreSettings,
  registry: Registry,
  io: RunIo,
  others?: OtherLanes,
): Promise<RunResult> {
  const { options } = settings;
  const { acceptFile } = options;
  const { prepared, source } = await prepareSource(settings, registry);
  const { secrets } = prepared;
  io.maskWith?.(secrets);
  const rulings = readRulings(acceptFile, secrets);
  const known = readKnown(knownFileOf(acceptFile));
  const config = { ...settings.config, ...defined({ kubeContext: prepared.config.kubeContext }) };
  refuseImpossible(options.only, source.journeys);
  const earlier = options.since === undefined ? undefined : await readEarlier(options.since);
  const rechecking = options.recheck && { earlier: await readEarlier(options.recheck.run), ids: options.recheck.ids };
  await refuseWithoutReaders(prepared.target, rulings.isIgnored);
  const { ages, renew, notices: ofAttaching } = handlingOf(settings, source);
  const commit = await currentCommit();
  const clock = startRunClock();
  const directory = createRunDirectory(folderOfLane(options) ?? config.runsDirectory, config.name, clock.startedAtIso);
  io.announceRunDirectory(directory);
  const journal = openJournal(directory, { config, options }, secrets);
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
  const place = { directory, clock, signal: io.signal, observer: ofInstances, limits: runLimits, ports };
  const status = (next: string): void => {
    if (next !== phase) observer.phase(next);
    phasesMs[phase] = Math.round((phasesMs[phase] ?? 0) + (clock.now() - phaseAt) / 1e6);
    phase = next;
    phaseAt = clock.now();
  };
  const isOwn = (trial: string): boolean => claims === undefined || claim(claims, options.lane?.index ?? 1, trial);
  const horizonMs = statedHorizonMs(prepared) ?? defaults.horizonMs;
  const isReportDue = reportsDue();
  async function onPause(): Promise<void> {
    if (options.lane !== undefined || !isReportDue(recorder.log, others?.findings ?? 0)) return;
    const ofOthers = ((await others?.soFar()) ?? []).flatMap((part) => seenFrom(recorder.log, part));
    await publishSoFar(
      run,
      explorationOf([...recorder.log, ...ofOthers, ...(ofOthers.length > 0 ? [joined] : [])]),
      io,
    );
  }
  const { only, skip, shard } = options;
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
      rechecking,
      others,
      claim: isOwn,
      isKnown: known.has,
      onPause,
    },
    horizonMs,
    lessons: lessonStoreOf(settings, directory, [horizonMs, source.journeys], io.signal),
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
    onEntry(entry, log) {
      journal([entry]);
      const news = confirmedBy(entry, log) ?? (config.verbose ? resultAfter(entry, log) : undefined);
      if (news !== undefined) observer.note(news);
    },
  });
  const adviseToResume = (): void => {
    const whole = options.claims === undefined ? directory : path.dirname(options.claims);
    recorder.doubt(`it was stopped; go on with: harness explore --resume ${whole}`);
  };
  const run = { ...prepared, clock, directory, observer, again: commandFor(config, options) };
  const ofGuesses = [
    ...(source.notices ?? []),
    ...(options.hasNoTargetFile && existsSync('target.ts') ? [unusedTarget] : []),
  ];
  let parts: readonly LanePart[] = [];
  let isOver = true;
  try {
    for (const text of ofGuesses) observer.note(text);
    observer.phase(phase);
    const shareAt = (folder: string | undefined): void => {
      claims = folder;
    };
    await others?.begin({
      settings: { config, options },
      recorder,
      prepared,
      directory,
      shareAt,
      usedPorts: ports.used,
      note: observer.note,
    });
    if (await explore()) {
      const { endings } = withoutKnown(known.mark(explorationOf(recorder.log)));
      isOver = config.failFast && endings.some((one) => verdictOfEnding(one) === 'invalid');
      if (isWhole(options)) unused = rulings.unused();
    } else if (io.signal.aborted) adviseToResume();
  } catch (error) {
    if (!io.signal.aborted) {
      await reportError(run, error, io);
      throw error;
    }
    adviseToResume();
  } finally {
    status(claims === undefined || options.lane ? phase : 'other lanes');
    parts = (await others?.join(isOver)) ?? [];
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
  const ofOthers: Log = isShared ? [...parts.flatMap((part) => seenFrom(recorder.log, part)), joined] : [];
  journal(ofOthers);
  const exploration = explorationOf([...recorder.log, ...ofOthers]);
  const rechecked = rechecking && recheckedIn(secrets.shown(exploration), rechecking, recorder.log);
  return publish(run, { ...exploration, ...defined({ rechecked }) }, io, [
    ...instances.leftovers,
    ...(others?.leftovers ?? []),
  ]);
}

const isWhole = ({ only, skip, shard }: ExploreSettings['options']): boolean =>
  only.length + skip.length === 0 && shard === undefined;
