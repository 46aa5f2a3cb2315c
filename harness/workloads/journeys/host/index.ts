/** Performs journeys on the side of the harness. See `../messages.ts`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { idLengths, type JourneyRecord, journeyHeader } from '../../../../core/evidence/journeys.ts';
import { isRead } from '../../../../core/evidence/steps.ts';
import type { Recorder } from '../../../../core/history/index.ts';
import type { Remote } from '../../../../core/util/channel.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { msOf } from '../../../../core/util/nanoseconds.ts';
import { type GraphqlRequest, graphqlIn, masked } from '../../../../proxy/index.ts';
import type { Attempted, Host, HttpRequest, JourneyOutline, Performer, StepOrder, StoreQuery } from '../messages.ts';
import type { Activity } from '../quiet/index.ts';
import { type Attempts, keepTrying } from './attempts.ts';
import { ExpectedErrors } from './expected-errors.ts';
import { HttpClient, judgedAsGraphql } from './http.ts';
import { frozen } from './kept-reads.ts';
import type { Manner } from './manner.ts';
import { type Browser, type Performance, type RecordStep, stepRecorder } from './performance.ts';
import { prepareActors } from './race.ts';
import type { Routes } from './routes.ts';

export interface HostOptions {
  readonly performer: Remote<Performer>;
  readonly idPrefix: string;
  readonly routes: Routes;
  readonly stores: { query(query: StoreQuery): Promise<unknown>; close(): Promise<void> };
  readonly activity: Activity;
  readonly recorder: Pick<Recorder, 'append'>;
  readonly now: () => number;
  /** For one attempt of a step. */
  readonly deadlineMs: number;
}

interface Running extends Manner {
  /** Makes it fail at once. */
  end(reason: string): void;
  readonly over: Promise<void>;
}

const stillAlone = Number.MAX_SAFE_INTEGER;

export class JourneyHost implements Host {
  /** By key, in the order in which they began. */
  readonly performed = new Map<string, Performance>();
  readonly #running = new Map<Performance, Running>();
  readonly #options: HostOptions;
  readonly #http = new HttpClient();
  readonly #expectedErrors = new ExpectedErrors();
  readonly #recordStep: RecordStep;
  readonly #ofCheckAll = { position: 0 };
  #latest: Performance | undefined;

  constructor(options: HostOptions) {
    this.#options = options;
    this.#recordStep = stepRecorder(options.recorder);
  }

  get isRunning(): boolean {
    return this.#running.size > 0;
  }

  /** Is any journey in `withoutFaults`? */
  get isSparing(): boolean {
    return [...this.#running.keys()].some(({ spared }) => spared > 0);
  }

  /** Resolves once `run` and all its steps have ended, however they did. */
  async perform(outline: JourneyOutline, manner: Manner = {}): Promise<Performance> {
    const journey = this.#begin(outline, manner);
    const ended = await this.#run(journey, manner);
    await Promise.allSettled([...journey.open.values()].map(({ result }) => result));
    this.#options.activity.markChanged();
    const ok = ended.thrown === undefined && journey.steps.every(({ outcome }) => outcome === 'ok');
    Object.assign(journey.record, ended, { ok });
    return journey;
  }

  #begin(outline: JourneyOutline, { keepsReads, isUnderLoad }: Manner): Performance {
    const { idPrefix, now } = this.#options;
    const position = this.performed.size;
    const key = idPrefix + position.toString(36).padStart(idLengths.key - idLengths.prefix, '0');
    const journey: Performance = {
      outline,
      record: { name: outline.name, key, ok: false, words: [] },
      beganAt: now(),
      steps: [],
      said: new Map(),
      repeatable: new Set(),
      open: new Map(),
      reads: keepsReads ? [] : undefined,
      position,
      spared: 0,
      retryMs: 0,
    };
    this.otherCustomerAt(now());
    // A request without an id belongs to a journey only while no other one runs.
    if (!isUnderLoad) {
      for (const other of this.#running.keys()) delete other.record.alone;
      if (!this.isRunning) journey.record.alone = { from: now(), to: stillAlone };
    }
    this.#latest = journey;
    this.performed.set(key, journey);
    return journey;
  }

  /** Resolves once its `run` has ended, has taken too long, or was interrupted. */
  async #run(journey: Performance, manner: Manner): Promise<Partial<JourneyRecord>> {
    const { outline, record } = journey;
    const ending = Promise.withResolvers<Partial<JourneyRecord>>();
    const over = Promise.withResolvers<void>();
    const end = (message: string): void => {
      ending.resolve({ thrown: { is: 'error', message } });
      for (const step of journey.open.values()) step.giveUp(message);
    };
    const tooLong = `it did not end within ${outline.timeoutMs / 1000} s; if it needs longer, set its \`timeout\``;
    // The time for the retries of a step comes on top, and is known only by then.
    let timer = setTimeout(() => {
      timer = setTimeout(end, journey.retryMs, tooLong);
    }, outline.timeoutMs);
    this.#running.set(journey, { ...manner, end, over: over.promise });
    this.#options
      .performer('run', outline.handle, record.key)
      .then(ending.resolve, (error: unknown) => end(messageOf(error)));
    const ended = await ending.promise;
    clearTimeout(timer);
    over.resolve();
    this.#running.delete(journey);
    return ended;
  }

  /** From then on, what carries no id no longer counts as the latest journey's. */
  otherCustomerAt(at: number): void {
    const record = this.#latest?.record;
    if (record?.alone?.to === stillAlone) record.alone = { from: record.alone.from, to: at };
  }

  /** Ends the journeys that still run. Their code may go on, but gets no more steps. */
  async interrupt(reason: string): Promise<void> {
    const steps = [...this.performed.values()].flatMap(({ open }) => [...open.values()]);
    for (const { end } of this.#running.values()) end(reason);
    for (const { giveUp } of steps) giveUp(reason);
    await Promise.allSettled(steps.map(({ result }) => result));
  }

  async close(): Promise<void> {
    await this.interrupt('the run has ended');
    await Promise.all([this.#http.close(), this.#options.stores.close()]);
  }

  fetch(order: StepOrder, request: HttpRequest): Promise<Attempted> {
    const journey = this.#current(order.key);
    const url = this.#options.routes.resolve(request.url, journey.position);
    const { name, graphql } = meaningOf(request, url);
    if (journey.reads !== undefined && isRead(name)) keep(journey, name, request, url);
    const way = journey.spared > 0 && this.#running.get(journey)?.isUnderLoad ? 'direct' : 'proxied';
    Object.assign(request.headers, { [journeyHeader]: order.key.padEnd(idLengths.id, '0') });
    const send = this.#sender(journey.actors?.get(order.actor ?? '') ?? journey, request, way);
    const step = `${journey.record.name} ${name}`;
    const attempt: Attempt = graphql
      ? async (signal) => this.#expectedErrors.judge(step, judgedAsGraphql(await send(signal), graphql))
      : send;
    return this.#take(journey, order, { name, f: name }, attempt, (ended) => {
      if (this.#running.get(journey)?.isFaultFree?.()) this.#expectedErrors.learn(step, ended);
      return Object.assign(this.#expectedErrors.judge(step, ended), { isRead: isRead(name) });
    });
  }

  readBack(key: string, request: HttpRequest): void {
    const journey = this.#current(key);
    const url = this.#options.routes.resolve(request.url, journey.position);
    keep(journey, meaningOf(request, url).name, request, url, true);
  }

  step(order: StepOrder, name: string): Promise<Attempted> {
    const { performer } = this.#options;
    // With a prefix, or checkers would take a step named `read` or `transfer` for one of their operations.
    return this.#take(this.#current(order.key), order, { name, f: `step ${masked(name, ' ').text}` }, (signal) => {
      signal.addEventListener('abort', () => void performer('abortAttempt', order.step).catch(() => undefined));
      return performer('attempt', order.step);
    });
  }

  async race(key: string, names: readonly [string, string]): Promise<void> {
    const journey = this.#current(key);
    const { over, race } = this.#running.get(journey) as Running;
    const actors = await prepareActors(journey, names, this.#options.performer, over);
    if (actors !== undefined) await (race?.(actors) ?? Promise.all(actors.map(({ act }) => act())));
  }

  giveUp({ key, step }: StepOrder): void {
    this.performed.get(key)?.open.get(step)?.giveUp('the journey has aborted it');
  }

  read(key: string, request: HttpRequest, retryMs: number): Promise<Attempted> {
    const { activity, deadlineMs } = this.#options;
    const send = this.#sender(this.performed.get(key) ?? this.#ofCheckAll, request, 'direct');
    return activity.ownReads.during(() => keepTrying(send, { retryMs, deadlineMs }).result);
  }

  query(query: StoreQuery): Promise<unknown> {
    // A result that can't cross threads must fail this query, and not the batch that it would be sent in.
    return this.#options.stores.query(query).then((result) => structuredClone(result));
  }

  async spare(key: string, isSpared: boolean): Promise<void> {
    const journey = this.#current(key);
    if (!isSpared) await this.#running.get(journey)?.afterSpared?.();
    journey.spared += isSpared ? 1 : -1;
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { ref: false });
  }

  #current(key: string): Performance {
    const journey = this.performed.get(key);
    if (journey !== undefined && this.#running.has(journey)) return journey;
    throw new Error(`a step of ${journey?.record.name} began after its \`run\` had ended; is an await missing?`);
  }

  /** One attempt of a request. After a refused connection, the next goes to another node. */
  #sender(session: Browser, request: HttpRequest, way: 'direct' | 'proxied'): Attempt {
    const { routes } = this.#options;
    const originOf = (url: URL): string | undefined => routes.originOf(url, session.position, way);
    return async (signal) => {
      const url = routes.resolve(request.url, session.position);
      const attempted = await this.#http.attempt({ url, request, session, originOf }, signal);
      if (attempted.error?.code === 'connection-refused') session.position += 1;
      return attempted;
    };
  }

  /** Takes one step of a journey, with its retries, and records it. */
  async #take(
    journey: Performance,
    order: StepOrder,
    names: Parameters<RecordStep>[1],
    attempt: Attempt,
    afterRetries?: (ended: Attempts) => Attempts,
  ): Promise<Attempted> {
    const {
      retries = true,
      beforeStep,
      onNoAnswer,
      onAnswer,
      deadlineMs = this.#options.deadlineMs,
    } = this.#running.get(journey) ?? {};
    if (beforeStep !== undefined) await beforeStep(names.name, journey);
    const { step, actor } = order;
    if (actor === undefined && journey.open.size > 0) journey.hasOverlap = true;
    const retryMs = retries || journey.spared > 0 ? order.retryMs : 0;
    const beganAt = this.#options.now();
    let giveUp = (_reason: string): void => undefined;
    const result = this.#recordStep(journey, actor === undefined ? names : { ...names, actor }, () => {
      const trying = keepTrying(attempt, { retryMs, deadlineMs, onNoAnswer });
      giveUp = trying.giveUp;
      return afterRetries ? trying.result.then(afterRetries) : trying.result;
    }).finally(() => journey.open.delete(step));
    if (order.retryMs > 0) journey.repeatable.add(names.name);
    journey.retryMs = Math.max(journey.retryMs, retryMs);
    journey.open.set(step, { result, giveUp });
    const { outcome, attempts } = await result;
    if (outcome === 'no answer' && order.retryMs > 0) journey.mayRetry = true;
    if (outcome !== 'no answer' && attempts === 1) onAnswer?.(msOf(this.#options.now() - beganAt));
    return result;
  }
}

type Attempt = Parameters<typeof keepTrying>[0];

function meaningOf(request: HttpRequest, url: URL): { name: string; graphql: GraphqlRequest | undefined } {
  const { method, headers, body } = request;
  const graphql = graphqlIn({ method, path: url.pathname + url.search, headers }, body);
  return { name: graphql?.name ?? `${method} ${masked(url.pathname, '/').text}`, graphql };
}

function keep(journey: Performance, name: string, request: HttpRequest, url: URL, isNamed = false): void {
  journey.reads?.push({ name, request: frozen(request, url, journey), afterSteps: journey.steps.length, isNamed });
}
