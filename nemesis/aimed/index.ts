/**
 * A failure at certain occurrences of one request. Unlike the faults of a schedule it has no duration: it waits for its
 * request until it is healed.
 */
import type { EdgeName, FaultRule, RequestView, SeenResponse } from '../../core/contracts/links.ts';
import type { FaultRecord } from '../../core/evidence/index.ts';
import { type FaultRecorder, startRecording } from '../fault-recorder.ts';
import type { Joint } from '../joint.ts';
import type { NemesisContext, PlannedFault } from '../nemesis.ts';
import type { OutageContext } from '../outage.ts';
import { linkNameOf } from '../select-links.ts';
import { waitFor } from '../wait.ts';
import { type Failure, type Mechanism, mechanismOf } from './failures.ts';

export type { Failure } from './failures.ts';

/** Which requests a failure hits. */
export interface Occurrences {
  /** Such as `api->db INSERT orders`. */
  readonly description: string;
  covers(edge: EdgeName): boolean;
  /** `isAfter`: the failure comes after the response. */
  matches(request: RequestView, isAfter: boolean): boolean;
  /** For a failure after the response: was that an occurrence? */
  counts(request: RequestView, seen: SeenResponse | undefined): boolean;
  /** What counts where no requests can be found. Absent: nothing. */
  readonly unread?: 'bytes' | 'turns';
  /** The request may be waiting for its response already. */
  readonly isPoll?: boolean;
  /** The first occurrence that is hit, from 1, and how many are. */
  readonly nth: number;
  readonly times: number;
  /** Its kill is also that of other faults. */
  readonly joint?: Joint | undefined;
}

export interface AimedOptions {
  readonly failure: Failure;
  readonly occurrences: Occurrences;
  /** Requests pass untouched and uncounted for now. */
  isSuspended(): boolean;
  isConnected(connection: number): boolean;
  /** The nodes of this one's role. */
  replicasOf(node: string): readonly string[];
  onHit?(): void;
}

/** A broker may deliver before it confirms. If it died in between, the publisher would repeat the message. */
const confirmedMs = 300;
const listedMax = 30;
/** A request that is released may wait for a lock whose owner is still held. */
const releasedMs = 2000;

export class AimedFault {
  readonly #options: AimedOptions;
  readonly #first = Promise.withResolvers<RequestView | undefined>();
  /** What passed the link instead, for a fault that hits nothing. */
  readonly #passed = new Set<string>();
  /** Requests that were hit and have not ended, by the time of their arrival. */
  readonly #open = new Set<number>();
  readonly #connections: number[] = [];
  #occurred = 0;
  #hits = 0;
  #isProven = false;
  #signal: AbortSignal | undefined;

  constructor(options: AimedOptions) {
    this.#options = options;
  }

  get hits(): number {
    return this.#hits;
  }

  get isHealed(): boolean {
    return this.#signal?.aborted === true;
  }

  get isEndless(): boolean {
    return !Number.isFinite(this.#options.occurrences.times);
  }

  /** Would healing it now take something from it? */
  get state(): 'waiting' | 'at work' | 'spent' {
    const { failure, occurrences } = this.#options;
    if (this.#hits < (this.isEndless ? 1 : occurrences.times)) return 'waiting';
    if (!this.#isProven) return 'at work';
    const keepsWaiting = failure.name === 'hold' || ('how' in failure && failure.how === 'silence');
    return keepsWaiting &&
      (this.#open.size > 0 || (failure.name !== 'hold' && this.#connections.some(this.#options.isConnected)))
      ? 'waiting'
      : 'spent';
  }

  /** The rule is in place before this returns its promise. Heals when `signal` aborts. */
  async inject(fault: PlannedFault, context: NemesisContext, signal: AbortSignal): Promise<FaultRecord> {
    const { failure, occurrences, isConnected, replicasOf } = this.#options;
    const { joint } = occurrences;
    this.#signal = signal;
    const healed = Promise.withResolvers<void>();
    if (signal.aborted) healed.resolve();
    signal.addEventListener('abort', () => healed.resolve(), { once: true });
    const callerHasLeft = async ({ connection = 0 }: RequestView): Promise<void> =>
      void (await waitFor(context, () => !isConnected(connection) || undefined, Number.POSITIVE_INFINITY, signal));
    const mechanism = mechanismOf(failure, { healed: healed.promise, callerHasLeft, joint });
    const { crash, proof } = mechanism;
    const recorder = startRecording(fault, context);
    this.#isProven = (crash ?? proof) === undefined;
    const stopListening = context.plane.onTraffic((record) => {
      this.#open.delete(record.receivedAt);
      if (this.#hits > 0 && proof?.isIn(record) === true) this.#isProven = true;
    });
    const removeRule = context.plane.addRule(this.#ruleOf(fault.id, mechanism, recorder, signal));
    try {
      const request = await Promise.race([this.#first.promise, healed.promise]);
      if (request && crash && failure.name === 'crash-point') {
        const node = crash.nodeOf(request);
        if (request.purpose === 'delivery') await context.sleep(confirmedMs);
        const others = failure.wholeRole ? replicasOf(node).filter((one) => one !== node) : [];
        const strike = (outage: OutageContext): Promise<void> =>
          crash.strike([node, ...others], failure.durationMs, outage);
        await (joint?.strike({ recorder, context, signal }, strike) ?? strike({ recorder, context, signal }));
        crash.end();
        this.#isProven = true;
      }
      await healed.promise;
      const hasEnded = (): true | undefined => this.#open.size === 0 || undefined;
      await waitFor(context, hasEnded, releasedMs, new AbortController().signal);
    } finally {
      removeRule();
      stopListening();
      healed.resolve();
      // The others may still wait for their kill.
      if (joint === undefined || this.#hits > 0) crash?.end();
    }
    const isHit = recorder.prove(`${failure.name} hit ${occurrences.description}`, this.#hits > 0, this.#detail());
    if (isHit && proof !== undefined) recorder.prove(proof.claim, this.#isProven);
    return recorder.close();
  }

  #ruleOf(
    id: string,
    { label, obstacle, before, after, crash }: Mechanism,
    recorder: FaultRecorder,
    signal: AbortSignal,
  ): FaultRule {
    const { failure, occurrences, isSuspended } = this.#options;
    const nodeAt = (edge: EdgeName): string => crash?.nodeOf({ edge }) ?? '';
    const isArmed = (edge: EdgeName): boolean =>
      !signal.aborted &&
      this.#hits < occurrences.times &&
      occurrences.covers(edge) &&
      occurrences.joint?.admits(nodeAt(edge)) !== false;
    const takes = (edge: EdgeName, request?: RequestView): boolean => {
      this.#occurred += 1;
      if (!isArmed(edge) || this.#occurred < occurrences.nth) return false;
      this.#hits += 1;
      occurrences.joint?.hold(nodeAt(edge));
      recorder.hit(linkNameOf({ edge }));
      if (request !== undefined) this.#open.add(request.receivedAt);
      if (request?.connection !== undefined) this.#connections.push(request.connection);
      this.#first.resolve(request);
      this.#options.onHit?.();
      return true;
    };
    const pass = ({ name, method, purpose }: RequestView, why = ''): undefined => {
      if (this.#passed.size < listedMax && purpose !== 'setup')
        this.#passed.add(`${name ?? method}${why && ` (${why})`}`);
    };
    const takesUnread = (edge: EdgeName): boolean => isArmed(edge) && !isSuspended() && takes(edge);
    const how = 'how' in failure && failure.how === 'close' ? 'close' : 'reset';
    const decideBytes: FaultRule['decideBytes'] = (edge) => (takesUnread(edge) ? { does: 'reset' } : undefined);
    const rule: FaultRule = {
      id,
      ...(occurrences.unread === 'bytes' && { decideBytes }),
      ...(occurrences.unread === 'turns' && { decideTurn: (edge) => (takesUnread(edge) ? { how } : undefined) }),
      passedOver: (edge, spoken) => void (occurrences.covers(edge) && this.#passed.add(`bytes in ${spoken}`)),
      decide: (request) => {
        const { edge } = request;
        if (!isArmed(edge)) return undefined;
        if (isSuspended()) return pass(request, 'in withoutFaults');
        if (!occurrences.matches(request, after !== undefined)) return pass(request);
        const why = after && request.isOneWay ? 'has no response' : obstacle?.(request);
        if (why !== undefined) return pass(request, why);
        if (after === undefined) return takes(edge, request) ? before?.(request) : undefined;
        const choose = (seen: SeenResponse | undefined): ReturnType<typeof after> => {
          if (!occurrences.counts(request, seen)) return pass(request, 'without an effect');
          return takes(edge, request) ? after(request) : undefined;
        };
        return { label, does: 'lose-response', choose };
      },
    };
    return occurrences.isPoll === true && after !== undefined ? { ...rule, decideAtResponse: rule.decide } : rule;
  }

  #detail(): string {
    if (this.#hits > 0) return this.#hits === 1 ? 'once' : `${this.#hits} times`;
    if (this.#occurred > 0) return `only ${this.#occurred} came, and nth is ${this.#options.occurrences.nth}`;
    return this.#passed.size === 0
      ? 'nothing passed that link'
      : `what passed that link: ${[...this.#passed].join('; ')}`;
  }
}
