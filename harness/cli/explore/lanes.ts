/**
 * Starts the further lanes of an exploration: as many as `--lanes` says, or one after the other while there is room.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isInside } from '../../../drivers/networks/enter.ts';
import type { ExploreSettings } from '../../baseline/index.ts';
import { exitCodes, UsageError } from '../../config/index.ts';
import {
  type FirstLane,
  type Journal,
  type LanePart,
  type OtherLanes,
  openJournal,
  readJournal,
  stateOfLane,
  type Work,
} from '../../explore/index.ts';
import { runLimits } from '../../run/index.ts';
import type { RegistryContext } from '../command.ts';
import { withEngine } from '../own-loopback.ts';
import { LaneProcess } from './lane-process.ts';
import { canBeApart, obstacleIn, obstacleTogether, watchProject } from './one-lane.ts';
import { lanesMaxOf, lanesThatFit, Room, workLeastMs } from './room.ts';

interface Lane {
  readonly index: number;
  readonly process: LaneProcess;
  readonly folder: string;
  readonly beganAfterMs: number;
}

/** So long the load is watched before each decision. Many lanes leave a core idle only when they wait by chance. */
const watchMs = { learning: 1500, few: 5000, many: 15_000 };

/** `wanted` is absent if the user has left it open. */
export function lanesFor(
  { config, options }: ExploreSettings,
  wanted: number | undefined,
  context: RegistryContext,
): OtherLanes | undefined {
  if ((config.attach ?? config.basePort) !== undefined && wanted !== undefined && wanted > 1)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--attach and --base-port allow only one lane',
      advice: '--shard, in several jobs',
    });
  return wanted === 1 || options.lane !== undefined ? undefined : new Lanes(wanted, context);
}

class Lanes implements OtherLanes {
  haveFound = false;
  findings = 0;
  readonly leftovers: string[] = [];
  readonly #wanted: number | undefined;
  readonly #context: RegistryContext;
  readonly #lanes: Lane[] = [];
  /** They must be made before the first lane changes its mounts. */
  readonly #prepared: LaneProcess[] = [];
  readonly #joining = new AbortController();
  #first!: FirstLane;
  #room!: Room;
  #work: Work | undefined;
  #plannedMs = 0;
  #growing: Promise<void> | undefined;
  #changes: (() => Promise<string | undefined>) | undefined;
  #isApart = false;
  #obstacle: string | undefined;
  /** When the trials began. Towards their end, the reason is always that few are left. */
  #whyNoMore: string | undefined;

  constructor(wanted: number | undefined, context: RegistryContext) {
    this.#wanted = wanted;
    this.#context = context;
  }

  get areAskedFor(): boolean {
    return this.#wanted !== undefined;
  }

  get count(): number {
    return 1 + this.#lanes.filter((lane) => !lane.process.isClosed).length;
  }

  get haveStarted(): boolean {
    return this.#lanes.length > 0;
  }

  get #claims(): string {
    return path.join(this.#first.directory, 'claims');
  }

  async begin(first: FirstLane): Promise<void> {
    const [wanted, context] = [this.#wanted, this.#context];
    const { target } = first.prepared;
    this.#first = first;
    this.#obstacle = wanted === undefined ? obstacleIn(first, context) : undefined;
    if (this.#obstacle !== undefined) return;
    this.#isApart = isInside(context.environment);
    if (this.#isApart)
      for (let left = wanted ?? lanesMaxOf(availableParallelism()); left > 1; left -= 1)
        this.#prepared.push(new LaneProcess(context.environment, true));
    await Promise.all(this.#prepared.map(({ isWaiting }) => isWaiting));
    context.io.signal.addEventListener('abort', () => this.#stop(this.#lanes));
    mkdirSync(this.#claims);
    // What the first lane makes until the others start is its own.
    first.shareAt(this.#claims);
    if (wanted === undefined) this.#changes = await watchProject(first, context);
    // Otherwise the first runs must show whether the journeys call published ports.
    else if (this.#isApart || target.project === undefined) this.#growTo(wanted);
    this.#room = new Room(target.readyWithinMs ?? runLimits.healthyMs);
  }

  started(): void {
    if (this.#obstacle === undefined) this.#room.markStarted();
  }

  offer(work: Work): void {
    // Lanes that were asked for are not checked again once they have started.
    if (work.isEarly && this.areAskedFor) return;
    this.#work = work;
    if (!work.isGuess) this.#plannedMs = work.leftMs();
    if (this.#obstacle !== undefined || this.#growing !== undefined || this.count === this.#wanted) return;
    this.#growing = this.#grow();
    // `join` reports it.
    this.#growing.catch(() => undefined);
  }

  async #grow(): Promise<void> {
    const { signal } = this.#joining;
    this.#room.watch();
    for (let checked: Work | undefined; !signal.aborted; ) {
      const work = this.#work as Work;
      if (work !== checked && (this.areAskedFor || this.count > 1 || work.leftMs() >= workLeastMs)) {
        checked = work;
        this.#obstacle = work.obstacle ?? (await this.#changes?.()) ?? this.#obstacleOfContainers();
      }
      // One that has made a trial by now ends with a doubt.
      if (this.#obstacle !== undefined) return this.#stop(this.#lanes);
      if (this.#wanted !== undefined) return this.#growTo(signal.aborted ? 1 : this.#wanted);
      const isStarting = this.#lanes.some(({ folder }) => stateOfLane(folder) === undefined);
      this.#room.watch();
      const ms = this.count < 2 * availableParallelism() ? watchMs.few : watchMs.many;
      await sleep(work.isGuess || isStarting ? watchMs.learning : ms, undefined, { signal }).catch(() => 0);
      // One that has given up shows that the machine is full, or that copies don't agree.
      const isFull = this.#lanes.some((lane) => lane.process.isClosed);
      if (signal.aborted || isFull || work !== this.#work || (isStarting && !work.isGuess)) continue;
      const { lanes, why } = lanesThatFit({
        ...this.#room.loadOf(work.runsMs),
        lanes: this.count,
        isLearning: work.isGuess,
        leftMs: work === checked ? work.leftMs() : 0,
      });
      if (!work.isGuess) this.#whyNoMore ??= why;
      this.#growTo(lanes);
    }
  }

  #obstacleOfContainers(): string | undefined {
    const obstacle = this.#isApart ? undefined : obstacleTogether(this.#first, this.areAskedFor);
    if (obstacle === undefined || this.#lanes.length > 0 || !canBeApart(this.#first, this.#context)) return obstacle;
    this.#isApart = true;
    return undefined;
  }

  #growTo(count: number): void {
    const { directory, settings, prepared, recorder, beganAt, note } = this.#first;
    const { config, options } = settings;
    const { environment } = this.#context;
    if (count > 1 && this.#lanes.length === 0 && !this.areAskedFor)
      note('cores are idle, so further copies of the system start as lanes; --lanes sets their number');
    for (let index = this.#lanes.length + 2; index <= count; index += 1) {
      const process =
        this.#prepared.shift() ?? new LaneProcess({ ...environment, ...(this.#isApart && withEngine) }, this.#isApart);
      const folder = path.resolve(directory, `lane-${index}`);
      mkdirSync(folder);
      // Its findings are read from what it prints.
      const own = { ...config, reporters: ['junit'], json: false, quiet: false };
      const lane = { index, of: count, beganAt, ...(!this.areAskedFor && { isSpare: true as const }) };
      const ofLane = { ...options, lane, claims: path.resolve(this.#claims) };
      // The first entry has the trials that have held earlier.
      openJournal(folder, { config: own, options: ofLane }, prepared.secrets)(recorder.log.slice(0, 1));
      process.start(folder, (line) => {
        if (line.startsWith('found, confirmed')) this.findings += 1;
        if (/^(?:found|to review), /.test(line) || (line && config.verbose)) note(`lane ${index}: ${line}`);
      });
      void process.closed.then((code) => {
        this.haveFound ||= code === exitCodes.invalid.code;
      });
      this.#lanes.push({ index, process, folder, beganAfterMs: recorder.nowMs });
    }
  }

  /** Those that have claimed nothing. */
  #idle(): readonly Lane[] {
    const files = this.#lanes.length === 0 ? [] : readdirSync(this.#claims);
    const working = new Set(files.map((file) => Number(readFileSync(path.join(this.#claims, file), 'utf8'))));
    return this.#lanes.filter(({ index }) => !working.has(index));
  }

  #stop(lanes: readonly Lane[]): void {
    for (const lane of lanes) lane.process.stop();
  }

  async join(atOnce: boolean): Promise<readonly LanePart[]> {
    this.#joining.abort();
    await this.#growing;
    const [all, { signal }] = [this.#lanes, this.#context.io];
    const { recorder, settings } = this.#first;
    for (const shell of this.#prepared) shell.stop();
    this.#stop(atOnce || signal.aborted ? all : this.#idle());
    for (const lane of all)
      void lane.process.closed.then(() => this.haveFound && settings.config.failFast && this.#stop(all));
    await Promise.all([...this.#prepared, ...all.map((lane) => lane.process)].map(({ closed }) => closed));
    const idle = this.#idle();
    const failures: string[] = [];
    for (const lane of all) {
      const { index, folder, process } = lane;
      const code = await process.closed;
      const { withdrawn } = stateOfLane(folder) ?? {};
      if (code === exitCodes.leftovers.code)
        this.leftovers.push(`what lane ${index} could not clean up; see ${folder}`);
      else if (withdrawn !== undefined) failures.push(`lane ${index} gave up, because ${withdrawn}`);
      else if (idle.includes(lane) && (code === exitCodes.deploy.code || code === exitCodes.machine.code))
        failures.push(`lane ${index} could not start: ${process.lastLine}`);
    }
    if (idle.length === all.length) this.#stayAlone(failures[0]);
    else for (const text of failures.slice(0, 1)) recorder.notice(text);
    const parts = await Promise.all(all.filter((lane) => !idle.includes(lane)).map((lane) => this.#partOf(lane)));
    rmSync(this.#claims, { recursive: true, force: true });
    return parts.flat();
  }

  #stayAlone(failure: string | undefined): void {
    const { recorder, note, shareAt } = this.#first;
    shareAt(undefined);
    if (this.#plannedMs === 0) return;
    const room = this.#lanes.length > 0 ? undefined : this.#whyNoMore;
    const text = `there is only one lane, since ${this.#obstacle ?? failure ?? room ?? 'the trials were over before another had started'}`;
    if (this.areAskedFor || this.#plannedMs >= workLeastMs) recorder.notice(text);
    else note(text);
  }

  async soFar(): Promise<readonly LanePart[]> {
    const parts = await Promise.all(this.#lanes.map(partIn));
    return parts.filter(({ log }) => log.some(({ is }) => is === 'planned'));
  }

  async #partOf(lane: Lane): Promise<readonly LanePart[]> {
    const part = await partIn(lane);
    // It may have found something, also in a trial that is not required.
    if (!part.log.some(({ is }) => is === 'ended'))
      this.#first.recorder.doubt(`lane ${lane.index} ended without a verdict: ${lane.process.lastLine}`);
    return part.log.length === 0 ? [] : [part];
  }
}

async function partIn({ folder, beganAfterMs }: Lane): Promise<LanePart> {
  const { log = [] } = await readJournal(path.join(folder, 'latest')).catch(() => ({}) as Partial<Journal>);
  return { log, beganAfterMs };
}
