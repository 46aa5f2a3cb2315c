/** Switches the hooks on for some runs without faults, and makes the lines of seams from what they have noted. */
import type { HookFolders, Hooks } from '../../../core/contracts/hooks.ts';
import type { FaultPlane } from '../../../core/contracts/links.ts';
import type { CallSite } from '../../../core/evidence/index.ts';
import { within } from '../../../core/util/deadline.ts';
import { type SeenSeam, seamName, stepOf } from '../../plan/index.ts';
import type { Clock } from '../../runs/index.ts';
import { chooser, type Sample } from './choose.ts';
import { type Frame, frameFinder } from './frames.ts';
import { hooksOf } from './hooks.ts';
import { join, type Sent } from './join.ts';
import { framesInLog } from './logged.ts';
import { modulesIn, socketsIn, type Write } from './notes.ts';
import { isOfLibrary, ProjectFiles } from './project-files.ts';
import { siteOf } from './sites.ts';
import { commonStartOf, ownFrames, type Stack } from './stacks.ts';

/** The hook of Node.js looks twice in this time whether it is wanted. */
const switchMs = 100;
const firstBytesMax = 1024;
const logLengthMax = 200_000;
const loggedFramesMax = 6;
const workMs = 60_000;

interface Seen extends Sample {
  readonly journey: string;
  /** Absent: it is background. */
  readonly seam?: SeenSeam;
}

interface FinderOptions {
  readonly mask: (text: string) => string;
}

/** What is needed of an `Instance`. */
interface Watched {
  readonly system: { readonly plane: Pick<FaultPlane, 'addRule'>; readonly clock: Clock };
  readonly seams: { readonly seen: readonly SeenSeam[] };
  roleOf(node: string): string;
}

interface Journey {
  readonly name: string;
  readonly seams: readonly SeenSeam[];
  readonly race?: object;
}

/** A race numbers the seams of each actor apart, so there all equal requests must have one line. */
const keyOf = ({ race }: Journey, seam: SeenSeam): string =>
  `${seamName(race ? { ...seam, request: seam.name } : seam)} ${seam.view?.shape}`;

/** Lines are only shown, so nothing that goes wrong with them may reach the exploration. */
const quietly = <Result>(work: () => Promise<Result>): Promise<Result | undefined> =>
  within(workMs, Promise.resolve().then(work)).catch(() => undefined);

interface LineHooks extends Hooks {
  readonly finder: LineFinder;
}

export class LineFinder {
  /** The finder that has made the hooks of a run. */
  static of(hooks: Hooks | LineHooks | undefined): LineFinder | undefined {
    return hooks && 'finder' in hooks ? hooks.finder : undefined;
  }

  /** If this is set, the watched runs add the services' own modules to it. Listing them takes time. */
  modules: Set<string> | undefined;
  readonly #project = new ProjectFiles(process.cwd());
  readonly #options: FinderOptions;
  readonly #seen: Seen[] = [];
  readonly #finders = new Map<string, ReturnType<typeof frameFinder>>();
  #folders: HookFolders | undefined;
  #rounds = 0;
  #hasNoted = false;

  constructor(options: FinderOptions) {
    this.#options = options;
  }

  get hasHooks(): boolean {
    return this.#folders !== undefined;
  }

  /** Some node has loaded its hook, which may have slowed it down. */
  get hasNoted(): boolean {
    return this.#hasNoted;
  }

  /** Drops what the runs so far have shown. */
  forget(): void {
    this.#seen.length = 0;
  }

  /** For the instance on which the journeys are learned. */
  hooks(): LineHooks | undefined {
    try {
      const hooks = hooksOf((folders) => {
        this.#folders = folders;
      });
      return { ...hooks, finder: this };
    } catch {
      return undefined;
    }
  }

  /** Makes a run of this journey with the hooks on. */
  async watch<Run>(instance: Watched, journey: string, run: () => Promise<Run>): Promise<Run> {
    const folders = this.#folders;
    if (folders === undefined) return run();
    const { plane, clock } = instance.system;
    this.#rounds += 1;
    if (this.modules !== undefined) await quietly(() => folders.write('modules', ''));
    await quietly(() => folders.write('round', String(this.#rounds)));
    await clock.sleep(switchMs);
    const sent: Sent[] = [];
    const stop = plane.addRule({
      id: 'lines',
      decide: () => undefined,
      read: (view, bytes) => void sent.push({ view, bytes: Buffer.from(bytes.subarray(0, firstBytesMax)) }),
    });
    try {
      return await run();
    } finally {
      stop();
      const seams = instance.seams.seen;
      await quietly(async () => {
        await folders.write('round', '');
        for (const [node, texts] of await folders.takeNotes()) {
          this.#hasNoted ||= texts.length > 0;
          for (const file of modulesIn(texts)) if (!isOfLibrary(file)) this.modules?.add(file);
          const requests = sent.filter(({ view }) => view.edge.from === node);
          const frames = await this.#framesOf(node, requests, texts, folders);
          for (const [request, own] of frames)
            this.#seen.push({ ...sampleOf(request, journey, seams), role: instance.roleOf(node), frames: own });
        }
      });
    }
  }

  /** Resolves with a function that gives the frames of the error that these nodes have logged from now on. */
  async watchLogs(
    nodes: readonly string[],
    followLog: (node: string) => Promise<() => Promise<string>>,
  ): Promise<() => Promise<readonly CallSite[]>> {
    const { mask } = this.#options;
    const readers = (await quietly(() => Promise.all(nodes.map(followLog)))) ?? [];
    const read = async (): Promise<readonly CallSite[]> => {
      const log = (await Promise.all(readers.map((one) => one()))).join('\n\n').slice(0, logLengthMax);
      const frames = framesInLog(log, this.#project).slice(0, loggedFramesMax);
      return Promise.all(frames.map((frame) => siteOf(frame, mask)));
    };
    return async () => (await quietly(read)) ?? [];
  }

  /** From now on the hooks do nothing, also in nodes that start again. */
  async end(): Promise<void> {
    const folders = this.#folders;
    this.#folders = undefined;
    this.#finders.clear();
    this.forget();
    await quietly(async () => folders?.write('round', 'over'));
  }

  /** Gives the seams their sites, in place of any earlier ones. */
  async locate<Some extends Journey>(journeys: readonly Some[]): Promise<readonly Some[]> {
    const located = new Map<SeenSeam, Pick<SeenSeam, 'sites' | 'files'>>();
    await quietly(async () => {
      const choose = chooser(this.#seen);
      const byJourney = Map.groupBy(this.#seen, ({ journey }) => journey);
      for (const journey of journeys) {
        const byKey = Map.groupBy(byJourney.get(journey.name) ?? [], ({ seam }) => seam && keyOf(journey, seam));
        for (const seam of journey.seams) {
          const samples = byKey.get(keyOf(journey, seam)) ?? [];
          const runs = samples.map(choose);
          const frames = journey.race ? commonStartOf(runs) : agreed(runs);
          const sites = await Promise.all(frames.map((frame) => siteOf(frame, this.#options.mask)));
          const hasStack = samples.some((one) => one.frames.length > 0);
          located.set(seam, { ...(sites.length > 0 && { sites }), ...(hasStack && { files: filesOf(samples) }) });
        }
      }
    });
    const withSites = (seam: SeenSeam): SeenSeam => {
      const { sites: _, files: __, ...rest } = seam;
      return { ...rest, ...located.get(seam) };
    };
    return journeys.map((journey) => ({ ...journey, seams: journey.seams.map(withSites) }));
  }

  async #framesOf(
    node: string,
    requests: readonly Sent[],
    texts: readonly string[],
    folders: HookFolders,
  ): Promise<ReadonlyMap<Sent, readonly Frame[]>> {
    const find = this.#finders.get(node) ?? frameFinder((file) => folders.readFile(node, file), this.#project);
    this.#finders.set(node, find);
    const stackOf = async (stack: Write['stack']): Promise<Stack> =>
      (await Promise.all(stack.map(async (one) => ('gate' in one ? one : ((await find(one)) ?? []))))).flat();
    const writes = join(requests, socketsIn(texts));
    const stacks: [Sent, Stack[]][] = [];
    for (const request of requests) {
      const distinct = new Set(writes.get(request)?.map(({ stack }) => stack));
      stacks.push([request, await Promise.all([...distinct].map(stackOf))]);
    }
    return ownFrames(stacks.filter(([{ view }]) => view.purpose !== 'setup'));
  }
}

const filesOf = (samples: readonly Sample[]): readonly string[] => [
  ...new Set(samples.flatMap(({ frames }) => frames.flatMap(({ file, isLibrary }) => (isLibrary ? [] : file)))),
];

function sampleOf({ view }: Sent, journey: string, seams: readonly SeenSeam[]): Omit<Seen, 'role' | 'frames'> {
  const seam = seams.find((one) => one.view === view);
  const { name = view.name, transaction = view.transaction } = seam?.record ?? {};
  return {
    kind: `${seam?.name ?? name} ${view.shape}`,
    journey,
    transaction,
    isCommit: view.command === 'COMMIT',
    ...(seam && { seam, step: stepOf(seam, seams)?.name }),
  };
}

/** Of the runs of one seam. Concurrent requests may have swapped their names, or a queue may have mixed them up. */
function agreed(runs: readonly (readonly Frame[])[]): readonly Frame[] {
  const own = runs.filter(([first]) => first?.isLibrary === false);
  return commonStartOf(own.length > 0 ? own : runs.filter(({ length }) => length > 0));
}
