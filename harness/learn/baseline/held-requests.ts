/**
 * Finds lines without a hook: the proxy holds a request, and its node is asked for a thread dump. A dump ends a Go
 * program, so this is only for a copy of the system on which nothing is judged.
 */
import type { RequestView } from '../../../core/contracts/links.ts';
import type { Runtime, StackReader } from '../../../core/contracts/stacks.ts';
import type { CallSite } from '../../../core/evidence/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { type SeenSeam, seamName } from '../../plan/index.ts';
import { requestWaitMs } from '../../runs/index.ts';
import type { Instance } from '../instance/index.ts';
import {
  besides,
  chooser,
  type ProjectFiles,
  type Sample,
  senderIn,
  siteOf,
  type Waiter,
  waitersIn,
} from '../lines/index.ts';
import type { Learned } from './baseline.ts';

export interface WantedLines {
  readonly journey: Pick<Learned, 'name' | 'pauseMs'>;
  /** The most important first. */
  readonly seams: readonly SeenSeam[];
}

interface Options {
  /** By role. */
  readonly runtimes: ReadonlyMap<string, Runtime>;
  readonly project: ProjectFiles;
  readonly mask: (text: string) => string;
}

export interface FoundLines {
  readonly journey: string;
  readonly seam: string;
  readonly sites: readonly CallSite[];
}

/** The waiters while this request was held. */
interface Look {
  readonly seam: SeenSeam;
  readonly waiters: readonly Waiter[];
}

const looksNeeded = 2;
const visitsMax = 4;
const samplesMax = 60;
/** The sender needs a moment to begin its wait. Other requests of its node get longer to end. */
const holdMs = { least: 20, most: 300 };

/** The thread that sends a request without a response doesn't wait, and a poll is no different from the idle ones. */
export const canBeHeld = ({ view, isPoll }: SeenSeam): boolean => view !== undefined && !view.isOneWay && !isPoll;

const keyOf = (seam: SeenSeam): string => `${seamName(seam)} ${seam.view?.shape}`;

export class HeldRequests {
  readonly #instance: Instance;
  readonly #options: Options;
  /** By role. */
  readonly #idle = new Map<string, readonly Waiter[]>();
  readonly #senders: { readonly journey: string; readonly seam: SeenSeam; readonly sample: Sample }[] = [];
  /** Of other requests. They only show which lines are wrappers. */
  readonly #samples: Sample[] = [];

  constructor(instance: Instance, options: Options) {
    this.#instance = instance;
    this.#options = options;
    // A poll that waits for its turn would look like a sender.
    instance.polls.stop();
  }

  /** What was found so far. */
  lines(): Promise<readonly FoundLines[]> {
    const choose = chooser([...this.#senders.map(({ sample }) => sample), ...this.#samples]);
    const chosen = this.#senders.map((one) => ({ ...one, frames: choose(one.sample) }));
    return Promise.all(
      chosen
        .filter(({ frames }) => frames.length > 0)
        .map(async ({ journey, seam, frames }) => {
          const sites = await Promise.all(frames.map((frame) => siteOf(frame, this.#options.mask)));
          return { journey, seam: seamName(seam), sites };
        }),
    );
  }

  /** Rejects when the system's signal aborts. */
  async find({ journey, seams }: WantedLines): Promise<void> {
    const { names } = this.#instance;
    names.run = 'warm-up';
    await this.#visit(journey, [], () => false);
    names.run = undefined;
    for (const role of new Set(seams.map(({ from }) => from))) await this.#lookAtIdle(role);
    const ofJvms = seams.filter(({ from }) => this.#options.runtimes.get(from) === 'jvm');
    if (ofJvms.length > 0) {
      await this.#findTogether(journey, ofJvms);
      // Last, because so many holds may make a caller give up.
      let left = samplesMax;
      const looks = await this.#visit(journey, ofJvms, (seam) => canBeHeld(seam) && --left >= 0);
      this.#samples.push(...looks.map(({ seam, waiters }) => sampleOf(seam, [waiters])));
    }
    for (const seam of seams) if (!ofJvms.includes(seam)) await this.#findTogether(journey, [seam]);
  }

  async #findTogether(journey: WantedLines['journey'], seams: readonly SeenSeam[]): Promise<void> {
    const looks: Look[] = [];
    const looksAt = (seam: SeenSeam) => looks.filter((one) => keyOf(one.seam) === keyOf(seam));
    let due = seams;
    for (let visits = 0; visits < visitsMax && due.length > 0; visits += 1) {
      const keys = new Set(due.map(keyOf));
      looks.push(...(await this.#visit(journey, due, (seam) => keys.delete(keyOf(seam)))));
      for (const seam of due.filter((one) => looksAt(one).length === looksNeeded)) {
        const sample = sampleOf(
          seam,
          looksAt(seam).map(({ waiters }) => waiters),
        );
        this.#senders.push({ journey: journey.name, seam, sample });
      }
      due = due.filter((seam) => looksAt(seam).length < looksNeeded);
    }
  }

  async #lookAtIdle(role: string): Promise<void> {
    if (this.#idle.has(role)) return;
    const waiters = await this.#withReaders([role], (readers) =>
      Promise.all([...readers.values()].map((reader) => this.#waitersOf(reader))),
    );
    this.#idle.set(role, waiters.flat());
    await this.#instance.settle();
  }

  /** One customer. Of the roles that send `awaited`, it holds each request that `takes` accepts, one at a time. */
  async #visit(
    { name, pauseMs }: WantedLines['journey'],
    awaited: readonly SeenSeam[],
    takes: (seam: SeenSeam) => boolean,
  ): Promise<readonly Look[]> {
    const instance = this.#instance;
    const { plane, settler, signal } = instance.system;
    const [looks, missing]: [Look[], Set<string>] = [[], new Set(awaited.map(keyOf))];
    let [holding, isBusy, hasEndedNode] = [Promise.resolve(), false, false];
    const hold = async (request: RequestView, seam: SeenSeam, reader: StackReader): Promise<void> => {
      if (!(await this.#becomesOnlyOne(request))) return;
      const waiters = besides(this.#idle.get(seam.from) ?? [], await this.#waitersOf(reader));
      hasEndedNode = reader.runtime === 'go';
      if (waiters.length > 0) looks.push({ seam, waiters });
    };
    await this.#withReaders([...new Set(awaited.map(({ from }) => from))], async (readers) => {
      instance.seams.begin();
      const remove = plane.addRule({
        id: 'thread dump',
        decide(request) {
          const [seam, reader] = [instance.seams.seamOf(request), readers.get(request.edge.from)];
          if (seam === undefined || reader === undefined) return undefined;
          missing.delete(keyOf(seam));
          if (isBusy || !takes(seam)) return undefined;
          isBusy = true;
          holding = hold(request, seam, reader)
            .catch(() => undefined)
            .finally(() => {
              isBusy = false;
            });
          return { label: 'held', does: 'hold', until: holding };
        },
      });
      try {
        await instance.visit(name, { retries: true, isDismissed: () => hasEndedNode });
        // A worker may send it after the customer's last response.
        const lateMs = Math.max(pauseMs, ...awaited.map(({ atMs }) => requestWaitMs.inTrial(atMs)));
        await settler.waitWhile(() => missing.size > 0, lateMs, signal);
        await holding;
        await instance.settle();
      } finally {
        remove();
        await holding;
      }
    });
    await instance.cleanUp();
    return looks;
  }

  /** If its node waits for another response too, a waiting thread may belong to that. */
  async #becomesOnlyOne({ edge, connection, receivedAt }: RequestView): Promise<boolean> {
    const { plane, clock, signal, settler } = this.#instance.system;
    // A driver sends its BEGIN together with the first statement.
    const isOther = (one: RequestView): boolean =>
      one.edge.from === edge.from &&
      !(one.connection === connection && one.receivedAt <= receivedAt) &&
      !settler.activity.background.mayInclude(one);
    do await clock.sleep(holdMs.least, signal);
    while (plane.inFlight().some(isOther) && msOf(clock.now() - receivedAt) < holdMs.most);
    return !plane.inFlight().some(isOther);
  }

  async #waitersOf(reader: StackReader): Promise<readonly Waiter[]> {
    return waitersIn(await reader.dump(), reader.runtime, this.#options.project);
  }

  async #withReaders<Result>(
    roles: readonly string[],
    use: (readers: ReadonlyMap<string, StackReader>) => Promise<Result>,
  ): Promise<Result> {
    const { nodes, openStacks, signal } = this.#instance.system;
    const readers = new Map<string, StackReader>();
    try {
      for (const { name } of nodes.filter(({ role }) => roles.includes(role))) {
        signal.throwIfAborted();
        const reader = await openStacks?.(name);
        if (reader !== undefined) readers.set(name, reader);
      }
      return await use(readers);
    } finally {
      await Promise.allSettled([...readers.values()].map((reader) => reader.close()));
    }
  }
}

/** All have one `step`: beside a customer who polls, the last step says nothing about a worker's request. */
function sampleOf({ from, name, view, record }: SeenSeam, looks: readonly (readonly Waiter[])[]): Sample {
  const kind = `${record?.name ?? name} ${view?.shape}`;
  return { role: from, kind, step: 'any', transaction: record?.transaction, frames: senderIn(looks) };
}
