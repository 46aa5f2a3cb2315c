/** `harness explore`, from its settings to its reports.  */

import path from 'node:path';
import { type Trial, verdictOfEnding } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { formatDuration } from '../../../reports/index.ts';
import { defaults } from '../../config/index.ts';
import {
  type ExploreSettings,
  leftOutByName,
  merged,
  readRulings,
  refuseImpossible,
  withPartsOfNames,
} from '../../explore/index.ts';
import type { RunIo } from '../io.ts';
import { type RunResult, reportError } from '../judge/report.ts';
import { partsWithoutEffect } from '../prepare/without-effect.ts';
import type { Registry } from '../registry.ts';
import { runLimits } from '../run.ts';
import { statedHorizonMs } from '../stage/index.ts';
import { createRunDirectory } from '../stored/run-directory.ts';
import { startRunClock } from '../time.ts';
import {
  claim,
  commandFor,
  currentCommit,
  type Findings,
  folderOfLane,
  type LanePart,
  type OtherLanes,
  openJournal,
  publish,
  readEarlier,
  seenFrom,
  testFor,
} from './record/index.ts';
import { prepareSource } from './sources/index.ts';
import { deploySystem, handlingOf, Instance, mendPools, refuseWithoutReaders } from './system/index.ts';
import { type WiredExploration, wireExploration } from './wiring.ts';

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
  // What such a trial has shown must be seen again, unless the accept file has settled it since.
  const done = settings.done
    .filter(({ suspects = [], crashes }) => suspects.every(rulings.isIgnored) && crashes === undefined)
    .map(({ suspects: _, ...trial }) => trial);
  const config = { ...settings.config, ...defined({ kubeContext: prepared.config.kubeContext }) };
  refuseImpossible(options.only, source.journeys);
  const earlier = options.since === undefined ? undefined : await readEarlier(options.since);
  await refuseWithoutReaders(prepared.target, rulings.isIgnored);
  const { ages, renew, notices: ofAttaching } = handlingOf(settings, source);
  const commit = await currentCommit();
  const clock = startRunClock();
  const directory = createRunDirectory(folderOfLane(options) ?? config.runsDirectory, config.name, clock.startedAtIso);
  io.announceRunDirectory(directory);
  const journal = openJournal(directory, { ...settings, config, done }, secrets);
  const horizonMs = statedHorizonMs(prepared) ?? defaults.horizonMs;
  // `--resume` leaves out what the journal has. So a trial gets there only after a horizon without late changes,
  // and after a crash only once the control has passed.
  const concluded: { readonly trial: Trial; readonly at: number }[] = [];
  const keepThoseBefore = (time: number, hasPassed = false): void => {
    const ripe =
      runner.late.length > 0 || (runner.crashes.length > 0 && !hasPassed)
        ? 0
        : concluded.findLastIndex(({ at }) => at < time) + 1;
    for (const { trial } of concluded.splice(0, ripe)) journal(trial);
  };
  let unused: readonly string[] | undefined;
  let phase = 'deploy';
  let phaseAt = 0;
  let left = 0;
  let { claims } = options;
  const phasesMs: Record<string, number> = {};
  const observer = io.observe(
    { ...config, describe: () => progressOf(findings, { ...settings, done }, left, clock.now() / 1e6) },
    clock.now,
  );
  // Each trial would print its fault and its phases.
  const ofInstances = {
    ...observer,
    phase: () => undefined,
    note: (text: string) => void ((phase === 'deploy' || config.verbose) && observer.note(text)),
  };
  const place = { directory, clock, signal: io.signal, observer: ofInstances, limits: runLimits };
  const status = (next: string, planned = 0): void => {
    left = planned;
    if (next !== phase) observer.phase(next);
    phasesMs[phase] = Math.round((phasesMs[phase] ?? 0) + (clock.now() - phaseAt) / 1e6);
    phase = next;
    phaseAt = clock.now();
  };
  const isOwn = (trial: string): boolean => claims === undefined || claim(claims, options.lane?.index ?? 1, trial);
  const { findings, runner, explore }: WiredExploration = wireExploration({
    options: { ...options, ages, failFast: config.failFast, clock, status, secrets, earlier, others, claim: isOwn },
    horizonMs,
    rulings,
    source,
    done,
    canReset: renew !== undefined,
    async start(number) {
      if (number > 1) await renew?.(place);
      const own = { ...place, directory: path.join(directory, `copy-${number}`) };
      const access = { isIgnored: rulings.isIgnored, allowWrites: options.allowWrites };
      const instance = new Instance(await deploySystem(prepared, own, source, access));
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
    onConcluded(trial) {
      concluded.push({ trial, at: clock.now() });
      keepThoseBefore(clock.now() - horizonMs * 1e6);
      if (config.verbose) observer.note(`${trial.name}: ${trial.why ?? (trial.endings.join(', ') || 'held')}`);
    },
  });
  const adviseToResume = (): void => {
    const whole = options.claims === undefined ? directory : path.dirname(options.claims);
    findings.doubt(`it was stopped; go on with: harness explore --resume ${whole}`);
  };
  const run = { ...prepared, clock, directory, observer, again: commandFor(config, options) };
  let parts: readonly LanePart[] = [];
  let isOver = true;
  try {
    observer.phase(phase);
    const shareAt = (folder: string): void => {
      claims = folder;
    };
    await others?.begin({
      settings: { ...settings, config, done },
      prepared,
      directory,
      shareAt,
      note: observer.note,
      notice: (text) => findings.notice(text),
      doubt: (text) => findings.doubt(text),
    });
    if (await explore()) {
      isOver = config.failFast && findings.isInvalid;
      if (findings.exploration.doubts.length === 0) keepThoseBefore(clock.now(), true);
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
    observer.stop();
  }
  const notices = [
    ...ofAttaching,
    ...partsWithoutEffect(prepared),
    ...prepared.registry.checkers.flatMap((one) =>
      registry.checkers.includes(one) ? [] : `only \`harness test\` asks the checker ${one.name}`,
    ),
    ...(runner.starts > 1 ? [`the system was started ${runner.starts} times`] : []),
  ];
  for (const text of notices) findings.notice(text);
  // An ending may have come after its trial was first written down.
  for (const trial of findings.exploration.trials)
    if (trial.endings.length > 0 || (trial.suspects ?? trial.crashes)) journal(trial);
  const hasInvalid = parts.some(({ exploration }) =>
    exploration.endings.some((one) => verdictOfEnding(one) === 'invalid'),
  );
  if (others?.haveFound && !hasInvalid)
    findings.doubt('a lane has ended as if it had found something, and left no finding');
  const own = { ...findings.exploration, ...defined({ unused, commit }), phasesMs };
  for (const trial of parts.flatMap((part) => part.done)) journal(trial);
  const chosen = withPartsOfNames(options, own.trials);
  const isShared = claims !== undefined && options.lane === undefined;
  return publish(
    run,
    isShared
      ? merged(
          [own, ...parts.map((part) => seenFrom(own, part))],
          (trial) => leftOutByName(trial, chosen) === undefined,
        )
      : own,
    io,
    [...runner.leftovers, ...(others?.leftovers ?? [])],
  );
}

const isWhole = ({ only, skip, shard }: ExploreSettings['options']): boolean =>
  only.length + skip.length === 0 && shard === undefined;

function progressOf(
  findings: Findings,
  { options, done }: ExploreSettings,
  left: number,
  elapsedMs: number,
): readonly string[] {
  const { trials, endings, trialsMs } = findings.exploration;
  if (trials.length === 0) return [];
  const made = trials.filter(
    ({ tries, leftOutBy, why }) => tries > 0 || leftOutBy === 'sample' || why?.endsWith('another lane'),
  ).length;
  const leftMs = Math.min(
    (trialsMs / (made - done.length)) * left,
    (options.budgetMs ?? Number.POSITIVE_INFINITY) - elapsedMs,
  );
  return [
    `${made} of ${made + left} trials`,
    `${endings.filter((ending) => verdictOfEnding(ending) !== 'valid').length} found`,
    ...(leftMs > 0 && Number.isFinite(leftMs) ? [`about ${formatDuration(Math.ceil(leftMs / 1000) * 1000)} left`] : []),
  ];
}
