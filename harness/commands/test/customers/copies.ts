/** The copies of the system on which one run makes its attempts. The first is the run's own deployment. */
import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import type { JourneySource, OpenSource } from '../../../customers/index.ts';
import { connect, Instance, LineFinder, mendPools } from '../../../learn/index.ts';
import { type Deployment, deploy, openRun, type Run, stopCopy } from '../../../runs/index.ts';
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

  constructor(first: Pick<Copy, 'run' | 'deployment'>, source: JourneySource, share: Share) {
    this.#first = first;
    this.#source = source;
    this.#share = share;
  }

  async start(number: number): Promise<Copy> {
    const { run, deployment } = number === 1 ? this.#first : await this.#replace(number);
    const source = await this.#source.open(run, deployment);
    const { rulings, options, others } = this.#share;
    const access = {
      rulings,
      allowWrites: false,
      hasLanes: options.lane !== undefined || others?.areAskedFor === true,
    };
    const instance = new Instance({
      ...(await connect(run, deployment, { ...this.#source, open: async () => source }, access)),
      lines: LineFinder.of(run.hooks),
      startedAt: run.openedAt,
      close: async () => ({ remarks: [], leftovers: [] }),
    });
    // It takes its lines from the first lane, or gives up. Until then, the hooks would keep asking whether they are
    // wanted.
    if (options.lane?.isSpare) await instance.system.lines?.end();
    const { config } = run;
    // Journeys in code have a dry run for that.
    if (config.attach && config.command) await mendPools(instance, config, this.#source.journeys);
    this.current = { run, deployment, instance, source };
    return this.current;
  }

  /** Stops the last copy, unless that is the run's own. */
  async stop(): Promise<void> {
    const [failure] = this.#later === undefined ? [] : await stopCopy(this.#later);
    if (failure !== undefined) throw failure;
  }

  async #replace(number: number): Promise<Pick<Copy, 'run' | 'deployment'>> {
    const first = this.#first.run;
    const [failure] = await stopCopy(this.#later ?? first);
    if (failure !== undefined) throw failure;
    const directory = path.join(first.directory, `copy-${number}`);
    mkdirSync(directory);
    // A story reads the traffic beside the logs of its nodes.
    const traffic = path.basename(first.traffic.path);
    symlinkSync(path.join('..', traffic), path.join(directory, traffic));
    const observer = { ...first.observer, phase: () => undefined };
    const run = openRun(first, { ...first, directory, observer, hooks: undefined }, first);
    this.#later = run;
    return { run, deployment: await deploy(run) };
  }
}
