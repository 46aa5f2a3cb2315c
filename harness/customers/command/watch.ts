/** Follows the requests of one run of a program, and holds its steps for a customer who pauses. */
import type { RequestView } from '../../../core/contracts/links.ts';
import { bodyOf } from '../../../core/evidence/excerpts.ts';
import { copyLabel, type TrafficRecord } from '../../../core/evidence/index.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import { clients } from '../../../nemesis/index.ts';
import type { Run } from '../../runs/index.ts';
import { isPageData, type Sent } from './steps.ts';

/** Gets the views up to and with the step. */
type Hold = (name: string, views: readonly RequestView[]) => Promise<void>;

const responseBytesMax = 4096;

export class Watch {
  /** The requests that no fault has hit. */
  readonly views: RequestView[] = [];
  readonly stop: () => void;
  /** The longest time between a response and the next request. */
  longestSilenceMs = 0;
  readonly #run: Pick<Run, 'links' | 'clock'>;
  readonly #records: TrafficRecord[] = [];
  readonly #hold: Hold | undefined;
  /** When the requests of the journey arrived. Those of fixtures and of other parts are not among them. */
  readonly #own = new Set<number>();
  /** The beginning of each response, by the arrival of its request. */
  readonly #responses = new Map<number, string>();
  readonly #beganAt: number;
  /** Until when requests were in flight, and until when the harness held one. */
  #busyUntil: number | undefined;
  #heldUntil = 0;
  #heldNs = 0;
  #holding = 0;
  #awaitedNs = 0;

  constructor(run: Pick<Run, 'links' | 'clock'>, hold?: Hold) {
    const { links, clock } = run;
    this.#run = run;
    this.#hold = hold;
    this.#beganAt = clock.now();
    const stopListening = links.onTraffic((record) => {
      if (record.from !== clients || record.receivedAt < this.#beganAt) return;
      this.longestSilenceMs = Math.max(
        this.longestSilenceMs,
        msOf(record.receivedAt - (this.#busyUntil ?? record.receivedAt)),
      );
      this.#awaitedNs += record.endedAt - Math.max(record.receivedAt, this.#busyUntil ?? 0);
      this.#busyUntil = record.endedAt;
      if (this.owns(record) && !record.faults.includes(copyLabel)) this.#records.push(record);
    });
    const removeRule = links.addRule({
      id: 'steps',
      decide: (request) => {
        const until = this.take(request);
        return until && { label: 'held', does: 'hold', until };
      },
    });
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }

  adopt({ receivedAt }: RequestView): void {
    this.#own.add(receivedAt);
  }

  owns({ receivedAt, purpose }: Pick<RequestView, 'receivedAt' | 'purpose'>): boolean {
    return purpose === 'work' && this.#own.has(receivedAt);
  }

  /** Takes a request that no fault has hit, and returns what it must wait for. */
  take(request: RequestView): Promise<void> | undefined {
    if (!this.owns(request)) return undefined;
    this.views.push(request);
    this.#keepResponseTo(request);
    if (this.#hold === undefined || isPageData(request)) return undefined;
    return this.timed(this.#hold(request.name ?? '', [...this.views]));
  }

  #keepResponseTo(request: RequestView): void {
    const { receivedAt, readResponse } = request;
    const value = (bytes: Buffer): void => {
      readResponse?.(bytes);
      const text = this.#responses.get(receivedAt) ?? '';
      this.#responses.set(receivedAt, text + bytes.toString('utf8', 0, Math.max(0, responseBytesMax - text.length)));
    };
    // The views of a baseline are serialized for the other lanes, which a function among their fields would prevent.
    Object.defineProperty(request, 'readResponse', { value, writable: true, enumerable: false });
  }

  /** Not masked. Empty if it is no text. */
  bodyOf({ receivedAt }: Sent): string {
    return bodyOf(this.#responses.get(receivedAt) ?? '');
  }

  /** The names of its requests that came before this one, and still have no response. */
  openBefore({ receivedAt }: RequestView): readonly string[] {
    return this.#open.filter((one) => one.receivedAt < receivedAt).map(({ name = '' }) => name);
  }

  /** The program waits for the harness meanwhile. */
  async timed(held: Promise<void>): Promise<void> {
    const { clock } = this.#run;
    if (this.#holding++ === 0) this.#heldUntil = clock.now();
    await held.finally(() => {
      this.#heldNs += clock.now() - this.#heldUntil;
      this.#heldUntil = clock.now();
      this.#busyUntil &&= clock.now();
      this.#holding -= 1;
    });
  }

  /** Without the time for which the harness has held it. */
  get ownMs(): number {
    return msOf((this.#holding > 0 ? this.#heldUntil : this.#run.clock.now()) - this.#beganAt - this.#heldNs);
  }

  /** For so long it has waited for responses. */
  get awaitedMs(): number {
    const now = this.#run.clock.now();
    return msOf(this.#awaitedNs + now - Math.min(now, ...this.#open.map(({ receivedAt }) => receivedAt)));
  }

  /** 0 before the first response, and while one is awaited. */
  get silenceMs(): number {
    return this.#busyUntil === undefined || this.#holding + this.#open.length > 0
      ? 0
      : msOf(this.#run.clock.now() - this.#busyUntil);
  }

  /** In their order. A request that the program has given up gets its record only when the service answers. */
  get sent(): readonly Sent[] {
    return [...this.#records, ...this.#open.filter((one) => this.owns(one))].sort(
      (a, b) => a.receivedAt - b.receivedAt,
    );
  }

  get #open(): readonly RequestView[] {
    return this.#run.links
      .inFlight()
      .filter(
        ({ edge, purpose, receivedAt }) => edge.from === clients && purpose === 'work' && receivedAt >= this.#beganAt,
      );
  }
}
