/**
 * Lets one run of a command through, as a visit of one of its parts (see `outline.ts`). What comes before that part
 * gets no faults, and its changes are set aside. What follows it waits until the explorer has judged the part.
 */
import type { FaultAction, RequestView } from '../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../core/evidence/index.ts';
import { clients } from '../../../nemesis/index.ts';
import { patienceMsOf, type Stage } from '../../runs/index.ts';
import type { EndOfAside } from '../source.ts';
import { isToStore, type Outline, type Place, type Position, positionAfter, type Surveyed } from './outline.ts';
import { type SeenStep, stepsOf } from './steps.ts';
import type { Watch } from './watch.ts';

interface GateOptions {
  readonly part: number;
  readonly outline: Outline;
  readonly stage: Pick<Stage, 'activity' | 'horizonMs'>;
  readonly signal: AbortSignal;
  readonly watch: Watch;
  /** See `Customer`. */
  readonly setAside: (() => Promise<EndOfAside>) | undefined;
  /** Waits for as long as the work of this part goes on after its last step. */
  outlast(part: number): Promise<void>;
}

/** The first rule that acts hides a request from the later ones, so it is no seam and gets no fault. */
const unseen = { label: 'fixture', does: 'hold', until: Promise.resolve() } as const;

export class Gate {
  readonly surveyed: (Surveyed & { readonly request: RequestView })[] = [];
  /** The names of those that may write. */
  readonly fixtures = new Set<string>();
  /** Resolves when the part is over, and the command waits. */
  readonly reached = Promise.withResolvers<void>();
  readonly #options: GateOptions;
  readonly #released = Promise.withResolvers<void>();
  /** The requests to services outside the part. */
  readonly #others: TrafficRecord[] = [];
  #position: Position = { parts: 0 };
  /** Requests of this place pass. */
  #openFor: Place | undefined;
  #waiting: Promise<void> | undefined;
  #endAside: EndOfAside | undefined;
  #failure: { readonly error: unknown } | undefined;
  #isInPart = false;

  constructor(options: GateOptions) {
    this.#options = options;
  }

  get isSparing(): boolean {
    return this.#endAside !== undefined;
  }

  get parts(): number {
    return this.#position.parts;
  }

  get hasMade(): boolean {
    return this.#position.hasMade === true;
  }

  /** A request before or after the part that got no answer, as from a pool that an earlier fault has broken. */
  get failedElsewhere(): SeenStep | undefined {
    return stepsOf(this.#others).find(({ outcome, graphqlError }) => outcome === 'no answer' && !graphqlError);
  }

  get #hadOnlyStores(): boolean {
    return this.#others.length === 0 && this.parts <= 1 && this.#options.part === 1;
  }

  decide(request: RequestView): FaultAction | undefined {
    if (request.edge.from !== clients) return undefined;
    const wait = this.#admit(request);
    if (wait === undefined) return isToStore(request) && !this.#options.watch.owns(request) ? unseen : undefined;
    return {
      ...unseen,
      isDeferred: true,
      until: request.protocol === 'http1' ? wait : this.#admitAfter(wait, request),
    };
  }

  note(record: TrafficRecord): void {
    const { from, name = '', purpose, effect = 'none' } = record;
    if (from === clients) {
      if (this.isSparing && purpose === 'work' && !isToStore(record)) this.#others.push(record);
    } else if (effect !== 'none' && !this.#options.stage.activity.background.includes(record))
      this.surveyed.at(-1)?.caused.push(name);
  }

  release(): void {
    this.#released.resolve();
  }

  /** Call it when the command has ended. */
  async close(): Promise<void> {
    while (this.#waiting !== undefined) await this.#waiting;
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.#endAside === undefined) return;
    await this.#untilQuiet();
    await this.#endAside(this.#hadOnlyStores);
  }

  /** Returns what the request must wait for, before it asks again. */
  #admit(request: RequestView): Promise<void> | undefined {
    const { part, outline, watch, setAside } = this.#options;
    const position = positionAfter(this.#position, request, outline);
    if (position === undefined) return undefined;
    if (this.#waiting !== undefined) return this.#waiting;
    const { place } = position;
    if (setAside === undefined || (this.#openFor === undefined && place === part)) this.#isInPart = place === part;
    else if (place !== this.#openFor) {
      const opening = this.#open(place, setAside).catch((error: unknown) => {
        this.#failure = { error };
      });
      this.#waiting = watch.timed(opening).then(() => {
        this.#openFor = place;
        this.#waiting = undefined;
      });
      return this.#waiting;
    }
    this.#openFor = place;
    this.#position = position;
    this.surveyed.push({ request, caused: [] });
    if (place === 'fixture') this.fixtures.add(request.name ?? '');
    if (this.#isInPart) watch.adopt(request);
    return undefined;
  }

  /** Only HTTP/1 asks the rules again by itself. */
  async #admitAfter(first: Promise<void>, request: RequestView): Promise<void> {
    for (let wait: Promise<void> | undefined = first; wait !== undefined; wait = this.#admit(request)) await wait;
    await this.#options.watch.take(request);
  }

  async #open(place: Place | undefined, setAside: NonNullable<GateOptions['setAside']>): Promise<void> {
    if (this.#isInPart) {
      this.reached.resolve();
      await this.#released.promise;
    } else if (this.#openFor !== undefined) await this.#untilQuiet();
    // After a failed set-up, the part would begin in another state than it does without faults.
    this.#isInPart = place === this.#options.part && this.failedElsewhere === undefined;
    if (this.#isInPart) {
      await this.#endAside?.(this.#hadOnlyStores);
      this.#endAside = undefined;
    } else this.#endAside ??= await setAside();
  }

  async #untilQuiet(): Promise<void> {
    const { stage, signal, outlast } = this.#options;
    stage.activity.markChanged();
    if (typeof this.#openFor === 'number') await outlast(this.#openFor);
    await stage.activity.untilQuiet(patienceMsOf(stage.horizonMs), signal, { clientsMayWait: true });
  }
}
