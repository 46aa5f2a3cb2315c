/** Starts the further lanes of an exploration: as many as `--lanes` says, or as the machine has room for. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { entranceFor, isInside } from '../../../drivers/networks/enter.ts';
import { watchFiles } from '../../../drivers/view/changed-files.ts';
import { exitCodes, UsageError } from '../../config/index.ts';
import {
  type ExploreSettings,
  type FirstLane,
  type Journal,
  type LanePart,
  type OtherLanes,
  openJournal,
  readJournal,
} from '../../explore/index.ts';
import { runLimits } from '../../run/index.ts';
import { optionValuesOf } from '../../targets/index.ts';
import type { RegistryContext } from '../command.ts';
import { automaticLanesMax, Room } from './room.ts';

interface Lane {
  readonly index: number;
  readonly child: ChildProcess;
  readonly closed: Promise<number | null>;
  folder?: string;
  lastLine?: string;
}

/** `wanted` is absent if the user has left it open. `undefined`: there can be only one lane. */
export function lanesFor(
  { config, options }: ExploreSettings,
  wanted: number | undefined,
  context: RegistryContext,
): OtherLanes | undefined {
  const isSingle = (config.attach ?? config.basePort) !== undefined;
  if (isSingle && wanted !== undefined && wanted > 1)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--attach and --base-port allow only one lane',
      advice: '--shard, in several jobs',
    });
  // Containers and hosts may have fixed ports and volumes, and their load doesn't show here. Processes without networks
  // of their own may all reach one database of this machine. A command may keep its cookies in one file.
  const mayChoose = config.driver === 'local' && isInside(context.environment) && options.command === undefined;
  return isSingle || wanted === 1 || options.lane !== undefined || (wanted === undefined && !mayChoose)
    ? undefined
    : new Lanes(wanted, context);
}

class Lanes implements OtherLanes {
  haveFound = false;
  findings = 0;
  count = 1;
  readonly leftovers: string[] = [];
  readonly #wanted: number | undefined;
  readonly #context: RegistryContext;
  readonly #lanes: Lane[] = [];
  readonly #beganAt = performance.now();
  #startedAfterMs = 0;
  #first!: FirstLane;
  #room: Room | undefined;
  #choose: ((expectedMs: number) => Promise<number>) | undefined;
  #choosing: Promise<void> | undefined;
  readonly #joining = new AbortController();

  constructor(wanted: number | undefined, context: RegistryContext) {
    this.#wanted = wanted;
    this.#context = context;
  }

  get areAskedFor(): boolean {
    return this.#wanted !== undefined;
  }

  get #claims(): string {
    return path.join(this.#first.directory, 'claims');
  }

  async begin(first: FirstLane): Promise<void> {
    this.#first = first;
    const { config, target } = first.prepared;
    for (let index = 2; index <= (this.#wanted ?? automaticLanesMax); index += 1)
      this.#lanes.push(await this.#prepare(index));
    const wanted = this.#wanted;
    if (wanted !== undefined) {
      const sharesPorts = target.project !== undefined && !isInside(this.#context.environment);
      if (sharesPorts) this.#choose = async () => (this.#needsPorts() ? 1 : wanted);
      else this.#start(wanted);
      return;
    }
    const files = target.project?.filesOf?.(optionValuesOf(target, config.targetOptions));
    const shared =
      files === undefined ? [this.#context.workingDirectory] : files.arePrivate ? files.asIs : files.writable;
    const changes = await watchFiles(
      shared.map((one) => path.resolve(one)),
      [path.resolve(config.runsDirectory)],
    );
    const room = new Room(target.readyWithinMs ?? runLimits.healthyMs);
    this.#room = room;
    this.#choose = async (expectedMs) => {
      const count = await room.lanesFor(expectedMs, this.#joining.signal);
      // Services that write to the project would meet there.
      return count > 1 && (await changes()) === undefined ? count : 1;
    };
  }

  started(): void {
    this.#room?.markStarted();
  }

  planned(expectedMs: number): void {
    if (this.#choose === undefined) return;
    // What the first lane makes until the others start is its own.
    this.#share();
    this.#choosing = this.#choose(expectedMs).then((count) => {
      if (count > 1 && this.#wanted === undefined)
        this.#first.note(
          `the machine has room for ${count} lanes, so more copies of the system start; --lanes sets their number`,
        );
      this.#start(count);
    });
    // `join` reports it.
    this.#choosing.catch(() => undefined);
  }

  #share(): void {
    mkdirSync(this.#claims, { recursive: true });
    this.#first.shareAt(this.#claims);
  }

  /** A port of this machine leads to one copy only, so the customers of other lanes would come to the first. */
  #needsPorts(): boolean {
    const { usedPorts, recorder } = this.#first;
    if (usedPorts.size > 0)
      recorder.notice(
        `there is only one lane, since the journey calls the published port ${[...usedPorts].join(', ')}; let a command call $SEAMPROOF_URL, and a journey the name of the service`,
      );
    return usedPorts.size > 0;
  }

  /** A shell that waits to become a lane. It must be made now, before the first lane changes its mounts. */
  async #prepare(index: number): Promise<Lane> {
    const { environment } = this.#context;
    const main = fileURLToPath(new URL('../main.js', import.meta.url));
    const shell = ['sh', '-c', 'echo; read -r run && exec "$0" "$1" explore --resume "$run"', process.execPath, main];
    const [program = '', ...args] = isInside(environment) ? entranceFor(shell).argv : shell;
    const child = spawn(program, args, { env: environment });
    const closed = once(child, 'close').then(
      ([code]) => code as number | null,
      () => null,
    );
    const lane: Lane = { index, child, closed };
    child.stdin.on('error', () => undefined);
    createInterface(child.stderr).on('line', (line) => {
      lane.lastLine = line || (lane.lastLine ?? '');
      if (line.startsWith('found, confirmed')) this.findings += 1;
      if (/^(?:found|to review), /.test(line) || (line && this.#first.settings.config.verbose))
        this.#first.note(`lane ${index}: ${line}`);
    });
    void closed.then((code) => {
      this.haveFound ||= lane.folder !== undefined && code === exitCodes.invalid.code;
    });
    await Promise.race([once(child.stdout.resume(), 'data'), closed]);
    return lane;
  }

  #start(count: number): void {
    const { directory, settings, prepared, recorder } = this.#first;
    const { config, options } = settings;
    if (count > 1) this.#share();
    else this.#first.shareAt(undefined);
    this.count = count;
    this.#startedAfterMs = performance.now() - this.#beganAt;
    const budget = options.budgetMs !== undefined && {
      budgetMs: options.budgetMs - this.#startedAfterMs,
    };
    for (const lane of this.#lanes) {
      if (lane.index > count) lane.child.stdin?.end();
      else {
        lane.folder = path.resolve(directory, `lane-${lane.index}`);
        mkdirSync(lane.folder);
        const own = { ...config, reporters: ['junit'], json: false };
        const ofLane = {
          ...options,
          ...budget,
          lane: { index: lane.index, of: count },
          claims: path.resolve(this.#claims),
        };
        // The first entry has the trials that have held earlier.
        openJournal(lane.folder, { config: own, options: ofLane }, prepared.secrets)(recorder.log.slice(0, 1));
        lane.child.stdin?.write(`${lane.folder}\n`);
      }
    }
  }

  async join(atOnce: boolean): Promise<readonly LanePart[]> {
    this.#joining.abort();
    await this.#choosing;
    const started = this.#lanes.filter(({ folder }) => folder !== undefined);
    const working = (): ReadonlySet<number> =>
      new Set(
        started.length === 0
          ? []
          : readdirSync(this.#claims).map((file) => Number(readFileSync(path.join(this.#claims, file), 'utf8'))),
      );
    // A lane ends when its input does.
    const stop = (lanes: readonly Lane[]): void => {
      for (const { child } of lanes) child.stdin?.end();
    };
    const [atWork, { signal }] = [working(), this.#context.io];
    stop(this.#lanes.filter(({ index }) => atOnce || signal.aborted || !atWork.has(index)));
    signal.addEventListener('abort', () => stop(this.#lanes));
    for (const { closed } of started)
      void closed.then(() => this.haveFound && this.#first.settings.config.failFast && stop(started));
    await Promise.all(this.#lanes.map(({ closed }) => closed));
    for (const { index, folder, closed, lastLine } of started) {
      const code = await closed;
      if (code === exitCodes.leftovers.code)
        this.leftovers.push(`what lane ${index} could not clean up; see ${folder}`);
      else if (!working().has(index) && (code === exitCodes.deploy.code || code === exitCodes.machine.code))
        this.#first.recorder.notice(`lane ${index} could not start: ${lastLine}`);
    }
    const parts = await Promise.all(
      started.filter(({ index }) => working().has(index)).map((lane) => this.#partOf(lane)),
    );
    rmSync(this.#claims, { recursive: true, force: true });
    return parts.flat();
  }

  async soFar(): Promise<readonly LanePart[]> {
    const parts = await Promise.all(this.#lanes.flatMap(({ folder }) => (folder ? this.#partIn(folder) : [])));
    return parts.filter(({ log }) => log.some(({ is }) => is === 'planned'));
  }

  async #partIn(folder: string): Promise<LanePart> {
    const { log = [] } = await readJournal(path.join(folder, 'latest')).catch(() => ({}) as Partial<Journal>);
    return { log, beganAfterMs: this.#startedAfterMs };
  }

  async #partOf({ index, folder = '', lastLine }: Lane): Promise<readonly LanePart[]> {
    const part = await this.#partIn(folder);
    const { log } = part;
    // It may have found something, also in a trial that is not required.
    if (!log.some(({ is }) => is === 'ended'))
      this.#first.recorder.doubt(`lane ${index} ended without a verdict: ${lastLine}`);
    return log.length === 0 ? [] : [part];
  }
}
