/** Follows the requests of one run of a program, and holds its steps for a customer who pauses. */
import type { RequestView } from '../../../../../core/contracts/links.ts';
import { copyLabel, type TrafficRecord } from '../../../../../core/evidence/index.ts';
import { msOf } from '../../../../../core/util/nanoseconds.ts';
import { clients } from '../../../../../nemesis/index.ts';
import type { Run } from '../../../../run/index.ts';
import { isPageData, type Sent } from './steps.ts';

const isStep = (from: string, purpose: string | undefined): boolean => from === clients && purpose === 'work';

export class Watch {
  /** The requests that no fault has hit. */
  readonly views: RequestView[] = [];
  readonly stop: () => void;
  /** The longest time between a response and the next request. */
  longestSilenceMs = 0;
  readonly #run: Pick<Run, 'links' | 'clock'>;
  readonly #records: TrafficRecord[] = [];
  readonly #beganAt: number;
  /** Until when requests were in flight, and until when the harness held one. */
  #busyUntil: number | undefined;
  #heldUntil = 0;
  #heldNs = 0;
  #holding = 0;

  /** `hold` gets the views up to and with the step. */
  constructor(
    run: Pick<Run, 'links' | 'clock'>,
    hold?: (name: string, views: readonly RequestView[]) => Promise<void>,
  ) {
    const { links, clock } = run;
    this.#run = run;
    this.#beganAt = clock.now();
    const stopListening = links.onTraffic((record) => {
      if (record.from !== clients || record.receivedAt < this.#beganAt) return;
      this.longestSilenceMs = Math.max(
        this.longestSilenceMs,
        msOf(record.receivedAt - (this.#busyUntil ?? record.receivedAt)),
      );
      this.#busyUntil = record.endedAt;
      if (isStep(record.from, record.purpose) && !record.faults.includes(copyLabel)) this.#records.push(record);
    });
    const removeRule = links.addRule({
      id: 'steps',
      decide: (request) => {
        if (!isStep(request.edge.from, request.purpose)) return undefined;
        this.views.push(request);
        if (hold === undefined || isPageData(request)) return undefined;
        return { label: 'held', does: 'hold', until: this.#timed(hold(request.name ?? '', [...this.views])) };
      },
    });
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }

  async #timed(held: Promise<void>): Promise<void> {
    const { clock } = this.#run;
    if (this.#holding++ === 0) this.#heldUntil = clock.now();
    await held.finally(() => {
      this.#heldNs += clock.now() - this.#heldUntil;
      this.#heldUntil = clock.now();
      this.#holding -= 1;
    });
  }

  /** Without the time for which the harness has held it. */
  get ownMs(): number {
    return msOf((this.#holding > 0 ? this.#heldUntil : this.#run.clock.now()) - this.#beganAt - this.#heldNs);
  }

  /** 0 before the first response, and while one is awaited. */
  get silenceMs(): number {
    return this.#busyUntil === undefined || this.#open.length > 0 ? 0 : msOf(this.#run.clock.now() - this.#busyUntil);
  }

  /** In their order. A request that the program has given up gets its record only when the service answers. */
  get sent(): readonly Sent[] {
    return [...this.#records, ...this.#open].sort((a, b) => a.receivedAt - b.receivedAt);
  }

  get #open(): readonly RequestView[] {
    return this.#run.links
      .inFlight()
      .filter(({ edge, purpose, receivedAt }) => isStep(edge.from, purpose) && receivedAt >= this.#beganAt);
  }
}
