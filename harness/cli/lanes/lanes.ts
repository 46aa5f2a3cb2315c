/**
 * The first lane of a run starts the further ones, and waits for them. It calls `begin` before its system
 * starts, `offer` whenever it knows better how much work there is, and `join` in the end.
 *
 * Lanes are *asked for* with `--lanes`, and start as early as they can. Otherwise they are *spare*, and are added while
 * the machine has room (`room.ts`). An *obstacle* is a reason why copies would disturb each other (`one-lane.ts`).
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isInside } from '../../../drivers/networks/enter.ts';
import { exitCodes, type ResolvedConfig, UsageError } from '../../config/index.ts';
import { overtimeFactor, runFiles, runLimits, writeBeginning } from '../../runs/index.ts';
import {
  type FirstLane,
  journalIn,
  type OtherLane,
  type OtherLanes,
  restFileIn,
  type Work,
} from '../../trials/index.ts';
import type { RegistryContext } from '../command.ts';
import { withEngine } from '../own-loopback.ts';
import { LaneProcess } from './lane-process.ts';
import { canBeApart, obstacleIn, obstacleTogether, watchProject } from './one-lane.ts';
import { lanesMaxOf, lanesThatFit, Room, workLeastMs } from './room.ts';

interface Lane extends OtherLane {
  readonly process: LaneProcess;
}

/** How long the load is watched before a decision. Many lanes may all wait at once by chance, so it takes longer. */
const watchMs = { starting: 1500, fewLanes: 5000, manyLanes: 15_000 };

/** A task that takes longer is waiting for something, and needs no CPU. Only a load may go on for several minutes. */
const restWithinMs = { task: 30_000, load: 180_000 };

/** `wanted` is absent if the user has left it open. */
export function lanesFor(
  config: ResolvedConfig,
  wanted: number | undefined,
  context: RegistryContext,
): OtherLanes | undefined {
  if ((config.attach ?? config.basePort) !== undefined && wanted !== undefined && wanted > 1)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--attach and --base-port allow only one lane',
      advice: '--shard, in several jobs',
    });
  return wanted === 1 ? undefined : new Lanes(wanted, context);
}

class Lanes implements OtherLanes {
  readonly areAskedFor: boolean;
  readonly #countMax: number;
  readonly #context: RegistryContext;
  readonly #lanes: Lane[] = [];
  /** Shells that wait to become lanes. Their namespaces must be made before the first lane changes its mounts. */
  readonly #shells: LaneProcess[] = [];
  readonly #joining = new AbortController();
  readonly #found = Promise.withResolvers<void>();
  #isResting = false;
  #first!: FirstLane;
  /** The latest offer. */
  #work!: Work;
  #plannedTrialsMs = 0;
  #growing: Promise<void> | undefined;
  /** Only spare lanes depend on these two. */
  #room: Room | undefined;
  #obstacleInFiles: (() => Promise<string | undefined>) | undefined;
  /** Each lane gets namespaces of its own. */
  #hasNamespaces: boolean;
  #obstacle: string | undefined;
  /** Why no more lanes fitted when the trials began. Later the reason is always that few trials are left. */
  #whyNoRoom: string | undefined;

  constructor(wanted: number | undefined, context: RegistryContext) {
    this.areAskedFor = wanted !== undefined;
    this.#countMax = wanted ?? lanesMaxOf(availableParallelism());
    this.#context = context;
    this.#hasNamespaces = isInside(context.environment);
  }

  get count(): number {
    return 1 + this.#lanes.filter(({ process }) => !process.isClosed).length;
  }

  get all(): readonly OtherLane[] {
    return this.#lanes;
  }

  get haveFound(): boolean {
    return this.#lanes.some(({ process }) => process.exitCode === exitCodes.invalid.code);
  }

  get found(): Promise<void> {
    return this.#found.promise;
  }

  get findings(): readonly string[] {
    const messages = this.#lanes.flatMap(({ process }) => process.messages);
    return messages.flatMap((message) => (message.is === 'confirmed' ? message.ending : []));
  }

  get leftovers(): readonly string[] {
    const unclean = this.#lanes.filter(({ process }) => process.exitCode === exitCodes.leftovers.code);
    return unclean.map(({ index, run }) => `what lane ${index} could not clean up; see ${path.dirname(run)}`);
  }

  get #claims(): string {
    return path.resolve(this.#first.directory, 'claims');
  }

  async begin(first: FirstLane): Promise<void> {
    const { environment, io } = this.#context;
    const { target } = first.prepared;
    this.#first = first;
    if (!this.areAskedFor) this.#obstacle = obstacleIn(first, this.#context);
    if (this.#obstacle !== undefined) return;
    if (this.#hasNamespaces)
      for (let index = 2; index <= this.#countMax; index += 1) this.#shells.push(new LaneProcess(environment, true));
    await Promise.all(this.#shells.map(({ isWaiting }) => isWaiting));
    io.signal.addEventListener('abort', () => stop(this.#lanes));
    mkdirSync(this.#claims);
    // The first lane claims its trials from now on, so that a late lane doesn't repeat them.
    first.shareAt(this.#claims);
    if (this.areAskedFor) {
      // Containers wait for an offer: the first runs must show whether the journeys call published ports.
      if (this.#hasNamespaces || target.project === undefined) this.#growTo(this.#countMax);
    } else {
      this.#obstacleInFiles = await watchProject(first, this.#context);
      this.#room = new Room();
    }
  }

  started(): void {
    this.#room?.markStarted();
  }

  offer(work: Work): void {
    // Lanes that were asked for are checked only once, so all journeys must have run.
    if (work.isEarly && this.areAskedFor) return;
    this.#work = work;
    if (!work.isGuess) this.#plannedTrialsMs = work.leftMs();
    if (this.#obstacle !== undefined || this.count === this.#countMax) return;
    this.#growing ??= this.#room === undefined ? this.#growAsAsked() : this.#growWhileFitting(this.#room);
    // `join` throws the error.
    this.#growing.catch(() => undefined);
  }

  async #growAsAsked(): Promise<void> {
    if (await this.#stopAtObstacle()) return;
    if (!this.#joining.signal.aborted) this.#growTo(this.#countMax);
  }

  async #growWhileFitting(room: Room): Promise<void> {
    const { signal } = this.#joining;
    const { target, awaitsSilent } = this.#first.prepared;
    // A node that is still busy with its start gets more time then.
    const readyWithinMs = (target.readyWithinMs ?? runLimits.healthyMs) * (awaitsSilent ? overtimeFactor : 1);
    let checked: Work | undefined;
    room.watch();
    while (!signal.aborted) {
      // 1. Check each offer for obstacles, unless it is too small for a second lane.
      const work = this.#work;
      if (work !== checked && (this.count > 1 || work.leftMs() >= workLeastMs)) {
        if (await this.#stopAtObstacle()) return;
        checked = work;
      }
      // 2. Watch the load. A start during the trials, or a new offer, spoils the measurement.
      const isStarting = this.#lanes.some(({ process }) => process.messages.length === 0);
      const ms = this.count < 2 * availableParallelism() ? watchMs.fewLanes : watchMs.manyLanes;
      room.watch();
      await sleep(work.isGuess || isStarting ? watchMs.starting : ms, undefined, { signal }).catch(() => 0);
      if (signal.aborted || this.#isResting || work !== this.#work || (isStarting && !work.isGuess)) continue;
      // 3. Add the lanes that fit. One that has given up shows that the machine is full, or that copies don't agree.
      if (this.#lanes.some(({ process }) => process.isClosed)) continue;
      const leftMs = work === checked ? work.leftMs() : 0;
      const load = room.loadOf(work.runsMs, work.isGuess ? this.count - 1 : 0);
      const learning = { isLearning: work.isGuess, watchMs: work.watchMs?.() ?? 0 };
      const stalled = work.isGuess ? 0 : this.#lanes.filter(isOnlyWaiting).length;
      const fit = lanesThatFit({ ...load, ...learning, readyWithinMs, lanes: this.count, stalled, leftMs });
      if (!work.isGuess) this.#whyNoRoom ??= fit.why;
      if (fit.lanes > 1 && this.#lanes.length === 0)
        this.#first.note('cores are idle, so further copies of the system start as lanes; --lanes sets their number');
      this.#growTo(Math.min(fit.lanes, this.#countMax));
    }
  }

  /** Resolves with whether an obstacle has stopped the lanes. One that has made a trial by now ends with a doubt. */
  async #stopAtObstacle(): Promise<boolean> {
    this.#obstacle = this.#work.obstacle ?? (await this.#obstacleInFiles?.());
    if (this.#obstacle === undefined && !this.#hasNamespaces) {
      // Namespaces remove this obstacle, but only for lanes that have not started yet.
      const together = obstacleTogether(this.#first, this.areAskedFor);
      if (together !== undefined && this.#lanes.length === 0 && canBeApart(this.#first, this.#context))
        this.#hasNamespaces = true;
      else this.#obstacle = together;
    }
    if (this.#obstacle !== undefined) stop(this.#lanes);
    return this.#obstacle !== undefined;
  }

  #growTo(count: number): void {
    const { directory, prepared, nowMs, beganAt, note } = this.#first;
    const environment = { ...this.#context.environment, ...(this.#hasNamespaces && withEngine) };
    // The first lane reports for all.
    const config = {
      ...prepared.config,
      reporters: ['junit'],
      json: false,
      quiet: false,
      thresholds: [],
      control: false,
    };
    for (let index = this.#lanes.length + 2; index <= count; index += 1) {
      const lane = { index, of: count, beganAt, ...(!this.areAskedFor && { isSpare: true as const }) };
      const folder = path.resolve(directory, `lane-${index}`);
      mkdirSync(folder);
      writeBeginning(folder, { ...prepared, config }, new Date().toISOString());
      writeFileSync(path.join(folder, runFiles.lane), JSON.stringify({ lane, claims: this.#claims }));
      const process = this.#shells.shift() ?? new LaneProcess(environment, this.#hasNamespaces);
      process.start(folder, config.verbose, (text) => note(`lane ${index}: ${text}`), this.#onOver);
      const run = path.join(folder, 'latest');
      this.#lanes.push({ index, process, run, beganAfterMs: nowMs(), lastLine: () => process.lastLine });
      void process.closed.then(() => this.haveFound && this.#found.resolve());
    }
  }

  /** All lanes clean up at the same time. */
  readonly #onOver = (): void => {
    this.#joining.abort();
    stop(this.#lanes);
    this.#found.resolve();
  };

  async whileResting<Result>(work: () => Promise<Result>): Promise<Result> {
    const file = restFileIn(this.#claims);
    const told = this.#lanes.map(({ process }) => process.messages.length);
    const isAtWork = ({ process }: Lane, at: number): boolean =>
      !process.isClosed && !process.messages.slice(told[at]).some(({ is }) => is === 'resting');
    this.#isResting = true;
    writeFileSync(file, '');
    try {
      const beganAt = performance.now();
      const isBusy = (lane: Lane, at: number): boolean =>
        isAtWork(lane, at) && performance.now() - beganAt < restWithinMs[hasLoad(lane) ? 'load' : 'task'];
      while (this.#lanes.some(isBusy)) await sleep(100);
      return await work();
    } finally {
      rmSync(file);
      this.#isResting = false;
    }
  }

  async join(atOnce: boolean, killAt = Number.POSITIVE_INFINITY): Promise<readonly OtherLane[]> {
    const { notice, prepared } = this.#first;
    const all = this.#lanes;
    // 1. Start no more, and wait for those that have work.
    this.#joining.abort();
    await this.#growing;
    for (const shell of this.#shells) shell.stop();
    stop(atOnce || this.#context.io.signal.aborted ? all : this.#idle());
    if (prepared.config.failFast) void this.found.then(() => stop(all));
    const processes = [...this.#shells, ...all.map(({ process }) => process)];
    const watch = setInterval(() => {
      for (const late of Date.now() > killAt ? processes : []) late.kill();
    }, 200);
    await Promise.all(processes.map(({ closed }) => closed));
    clearInterval(watch);
    // 2. Say why some have not helped.
    const idle = this.#idle();
    const [failure] = all.flatMap((lane) => failureOf(lane, idle.includes(lane)) ?? []);
    if (idle.length === all.length) this.#stayAlone(failure);
    else if (failure !== undefined) notice(failure);
    rmSync(this.#claims, { recursive: true, force: true });
    return all.filter((one) => !idle.includes(one));
  }

  /** The lanes that have claimed no trial. */
  #idle(): readonly Lane[] {
    const files = this.#lanes.length > 0 ? readdirSync(this.#claims) : [];
    const working = new Set(files.map((file) => Number(readFileSync(path.join(this.#claims, file), 'utf8'))));
    return this.#lanes.filter(({ index }) => !working.has(index));
  }

  /** No further lane has made a trial. The report says why only if lanes were asked for, or would have paid. */
  #stayAlone(failure: string | undefined): void {
    const { notice, note, shareAt } = this.#first;
    shareAt(undefined);
    if (this.#plannedTrialsMs === 0) return;
    const why = this.#obstacle ?? failure ?? (this.#lanes.length > 0 ? undefined : this.#whyNoRoom);
    const text = `there is only one lane, since ${why ?? 'the trials were over before another had started'}`;
    if (this.areAskedFor || this.#plannedTrialsMs >= workLeastMs) notice(text);
    else note(text);
  }
}

const hasLoad = ({ process }: Lane): boolean =>
  process.messages.findLast(({ is }) => is === 'loading' || is === 'loaded')?.is === 'loading';

/** Its journal gets an entry after each attempt. */
function isOnlyWaiting(lane: Lane): boolean {
  const journal = journalIn(lane.run);
  const mtimeMs = journal === undefined ? Date.now() : statSync(journal).mtimeMs;
  const hasPlanned = lane.process.messages.some(({ is }) => is === 'planned');
  return hasPlanned && !hasLoad(lane) && Date.now() - mtimeMs > restWithinMs.task;
}

/** One that is over ends by itself, and would take a signal for an interruption. */
function stop(lanes: readonly Lane[]): void {
  for (const { process } of lanes) if (!process.messages.some(({ is }) => is === 'over')) process.stop();
}

function failureOf({ index, process: { exitCode, messages, lastLine } }: Lane, isIdle: boolean): string | undefined {
  if (exitCode === exitCodes.leftovers.code) return undefined;
  const withdrawn = messages.find((message) => message.is === 'withdrawn');
  if (withdrawn !== undefined) return `lane ${index} gave up, because ${withdrawn.why}`;
  const couldNotStart = isIdle && (exitCode === exitCodes.deploy.code || exitCode === exitCodes.machine.code);
  return couldNotStart ? `lane ${index} could not start: ${lastLine}` : undefined;
}
