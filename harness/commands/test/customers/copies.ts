/** The copies of the system on which one run makes its attempts. The first is the run's own deployment. */
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import type { JourneySource, OpenSource } from '../../../customers/index.ts';
import { connect, Instance, LineFinder, mendPools, type RunningSystem } from '../../../learn/index.ts';
import {
  type Deployment,
  deploy,
  exercise,
  openRun,
  type Run,
  runFiles,
  stopCopy,
  takeRemarks,
  tearDown,
} from '../../../runs/index.ts';
import { scaled } from '../../../system/index.ts';
import type { SecondNode } from '../../../trials/index.ts';
import type { Share } from '../parts/index.ts';

export interface Copy {
  readonly run: Run;
  readonly deployment: Deployment;
  readonly instance: Instance;
  readonly source: OpenSource;
}

export class Copies {
  /** It runs until the next one starts, or the run ends. */
  current!: Copy;
  readonly #first: Pick<Copy, 'run' | 'deployment'>;
  readonly #source: JourneySource;
  readonly #share: Share;
  #later: Run | undefined;
  /** Those that have a history, traffic and remarks of their own, besides the copies of an exploration. */
  readonly #apart = new WeakSet<Run>();

  constructor(first: Pick<Copy, 'run' | 'deployment'>, source: JourneySource, share: Share) {
    this.#first = first;
    this.#source = source;
    this.#share = share;
  }

  async start(number: number, secondNode?: SecondNode): Promise<Copy> {
    const { run, deployment } = number === 1 ? this.#first : await this.#replace(number, secondNode);
    const source = await this.#source.open(run, deployment);
    const { options } = this.#share;
    const { config, secrets } = run;
    // Without hooks, it still finds lines in the logs.
    const lines = LineFinder.of(run.hooks) ?? new LineFinder({ mask: (text) => secrets.shown(text, 'strict') });
    const instance = new Instance({
      ...(await connect(run, deployment, { ...this.#source, open: async () => source }, this.#access)),
      lines: config.findsLines === false ? undefined : lines,
      startedAt: run.openedAt,
      close: () => this.#close(run),
    });
    // It takes its lines from the first lane, or gives up. Until then, the hooks would keep asking whether they are
    // wanted.
    if (options.lane?.isSpare) await instance.system.lines?.end();
    // Under load, journeys in code have a dry run for that, on the first copy.
    if (config.attach && (config.command ?? config.isExploration ?? number > 1))
      await mendPools(instance, config, this.#source.journeys);
    this.current = { run, deployment, instance, source };
    return this.current;
  }

  /** One more copy, after all others have stopped. It shares nothing with the run, and is stopped after `use`. */
  async aside(whole: Run, signal: AbortSignal, use: (instance: Instance) => Promise<void>): Promise<void> {
    const directory = path.join(whole.directory, runFiles.lines);
    mkdirSync(directory);
    const observer = { ...whole.observer, phase: () => undefined, note: () => undefined };
    const own = { ...this.#first.run, signal, directory, observer, hooks: undefined };
    const run = openRun(own, own);
    await exercise(run, async (_, deployment) => {
      const system = await connect(run, deployment, this.#source, this.#access);
      await use(new Instance({ ...system, startedAt: run.openedAt, close: async () => [] }));
    }).finally(() => {
      whole.seen.leftovers = [...whole.seen.leftovers, ...run.seen.leftovers];
    });
    signal.throwIfAborted();
  }

  get #access(): Parameters<typeof connect>[3] {
    const { rulings, options, others } = this.#share;
    const hasLanes = options.lane !== undefined || others?.areAskedFor === true;
    return { rulings, allowWrites: options.allowWrites === true, hasLanes };
  }

  /** Stops the last copy, unless that is the run's own. */
  async stop(): Promise<void> {
    if (this.#later !== undefined) await this.#stop(this.#later);
  }

  /** A load still needs its last copy for the checks of its journeys, and has all remarks already. */
  async #close(copy: Run): ReturnType<RunningSystem['close']> {
    if (!this.#isApart(copy)) return [];
    await this.#stop(copy);
    return takeRemarks(copy.remarks);
  }

  #isApart(copy: Run): boolean {
    return copy.config.isExploration === true || this.#apart.has(copy);
  }

  async #stop(copy: Run): Promise<void> {
    const { seen } = this.#share.run;
    const failures = await (this.#isApart(copy) ? tearDown(copy).then(() => []) : stopCopy(copy));
    seen.leftovers = [...new Set([...seen.leftovers, ...copy.seen.leftovers])];
    if (failures.length > 0) throw failures[0];
  }

  async #replace(
    number: number,
    { role, control }: Partial<SecondNode> = {},
  ): Promise<Pick<Copy, 'run' | 'deployment'>> {
    const [first, { run: whole, handling }] = [this.#first.run, this.#share];
    await this.#stop(this.#later ?? first);
    await handling.renew?.(whole);
    const directory = path.join(whole.directory, `copy-${number}`);
    mkdirSync(directory);
    // An exploration may check the whole history of a copy against its stores.
    const shared = whole.config.isExploration || control ? undefined : first;
    // A story reads the traffic beside the logs of its nodes.
    const traffic = path.basename(first.traffic.path);
    if (shared) symlinkSync(path.join('..', traffic), path.join(directory, traffic));
    const observer = { ...first.observer, phase: () => undefined, ...(control && { note: () => undefined }) };
    const target = role ? scaled(first.target, { ...first.config, scale: { [role]: 2 } }) : first.target;
    const own = { ...first, target, signal: whole.signal, directory, observer, hooks: undefined };
    const run = openRun(own, own, shared);
    this.#later = run;
    if (control) this.#apart.add(run);
    // Nodes that share the machine's network may only have met at a port.
    if (control && this.#first.deployment.unfenced === undefined)
      run.driver.onExit((node, { expected }) => {
        control.hasRefused ||= !expected && node.startsWith(`${role}-`);
      });
    return { run, deployment: await deploy(run) };
  }
}
