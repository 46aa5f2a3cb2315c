/**
 * What the two halves of a journey ask of each other. The *performer* runs the user's code: in the clients' thread, or
 * in that of a test. The *host*, in the harness, has the clock, the history and the connections. So neither fake timers
 * nor a breakpoint can change what the system sees.
 */
import type { MessagePort } from 'node:worker_threads';
import type { StandInCall } from '../../../core/contracts/stand-ins.ts';
import type { CheckOutcome, JourneyRecord, Subject } from '../../../core/evidence/journeys.ts';
import type { StepOutcome } from '../../../core/evidence/steps.ts';
import type { ErrorCode } from '../../../core/history/index.ts';
import type { Wire } from '../../../core/util/channel.ts';
import { parseDurationMs } from '../../config/index.ts';
import type { Journey, PublishedMessage, ServiceAddress } from './definition.ts';

/** A journey without its code. */
export interface JourneyOutline {
  readonly name: string;
  /** How the performer finds it. Two journeys of a test file may have one name. */
  readonly handle: string;
  readonly timeoutMs: number;
  readonly hasCheck: boolean;
  readonly hasCheckAll: boolean;
}

export function outlineOf({ name, timeout = '30s', check, checkAll }: Journey, handle = name): JourneyOutline {
  const timeoutMs = parseDurationMs(timeout) ?? 0;
  return { name, handle, timeoutMs, hasCheck: check !== undefined, hasCheckAll: checkAll !== undefined };
}

export interface Surroundings {
  readonly idPrefix: string;
  /** By role, and by node. */
  readonly addresses: ReadonlyMap<string, ServiceAddress>;
  /** The routes of each. */
  readonly standIns: ReadonlyMap<string, readonly string[]>;
}

export interface HttpRequest {
  readonly url: string;
  readonly method: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string | Uint8Array | undefined;
  readonly redirect: 'follow' | 'manual' | 'error';
  readonly hasCookies: boolean;
}

export interface HttpResponse {
  readonly url: string;
  readonly redirected: boolean;
  readonly status: number;
  readonly headers: [string, string][];
  readonly body: Uint8Array;
}

/** How one attempt ended, or a whole step. */
export interface Attempted {
  readonly outcome: StepOutcome['outcome'];
  readonly error?: { readonly code: ErrorCode; readonly message: string } | undefined;
  readonly response?: HttpResponse;
  /** See `GraphqlAnswer`. */
  readonly result?: string;
  /** The response has only errors of GraphQL: the `error` of its `GraphqlAnswer`. */
  readonly graphqlError?: string | undefined;
  /** Of a step of `t.fetch` that changes nothing. */
  readonly isRead?: boolean;
}

export interface StepOrder {
  /** Of the journey. */
  readonly key: string;
  /** Unique in its performer. */
  readonly step: number;
  readonly retryMs: number;
  /** In a race. */
  readonly actor?: string | undefined;
}

export type StoreQuery = { readonly store: string } & (
  | { readonly kind: 'sql' | 'redis'; readonly text: string; readonly values: readonly unknown[] }
  | { readonly kind: 'mongo'; readonly text: string; readonly values: readonly [filter: object] }
);

export interface Host {
  fetch(order: StepOrder, request: HttpRequest): Promise<Attempted>;
  /** Calls `attempt` of the performer. */
  step(order: StepOrder, name: string): Promise<Attempted>;
  giveUp(order: StepOrder): void;
  /** Calls `act` of the performer, for both actors or for fewer. */
  race(key: string, actors: readonly [string, string]): Promise<void>;
  /** For checks: past the proxies, and no operation. `key` chooses the cookies. */
  read(key: string, request: HttpRequest, retryMs: number): Promise<Attempted>;
  /** Keeps the request, and doesn't send it. */
  readBack(key: string, request: HttpRequest): void;
  query(query: StoreQuery): Promise<unknown>;
  spare(key: string, isSpared: boolean): Promise<void>;
  sleep(ms: number): Promise<void>;
}

export interface SeenMessage extends PublishedMessage {
  readonly journeys: readonly string[];
  readonly at: number;
  readonly isUnread?: true;
}

export interface Question {
  readonly key: string;
  readonly ok: boolean;
  readonly steps: readonly StepOutcome[];
  readonly alone: Subject['alone'];
}

export interface Checked extends Pick<JourneyRecord, 'words'> {
  readonly check: CheckOutcome;
  /** It asked for effects, and got none. */
  readonly hasFoundNothing: boolean;
}

export interface Performer {
  /** The first call. */
  enter(surroundings: Surroundings): void;
  run(handle: string, key: string): Promise<Pick<JourneyRecord, 'thrown' | 'words'>>;
  /** By their names. */
  idsOf(key: string): ReadonlyMap<string, string>;
  attempt(step: number): Promise<Attempted>;
  abortAttempt(step: number): void;
  /** Runs the set-up of that actor of the journey's race. Resolves with whether the race can take place. */
  prepareActor(key: string, actor: string): Promise<boolean>;
  /** Resolves once that actor of the journey's race has ended, however it did. */
  act(key: string, actor: string): Promise<void>;
  /** What has happened since the last call. */
  learn(calls: readonly StandInCall[], messages: readonly SeenMessage[]): void;
  check(question: Question): Promise<Checked>;
  checkAll(handle: string): Promise<CheckOutcome>;
  /** Describes an effect or a message since then that checks look for, but that carries no id of any journey. */
  unclaimed(since: number): string | undefined;
}

/** For the host, whose thread limits the load: its messages of one turn of the event loop go together. */
export function batchingWireOf(port: MessagePort): Wire {
  const batch: object[] = [];
  const flush = (): void => port.postMessage(batch.splice(0));
  return { ...wireOf(port), send: (message) => void (batch.push(message) === 1 && setImmediate(flush)) };
}

export function wireOf(port: MessagePort): Wire {
  return {
    send: (message) => port.postMessage([message]),
    onMessage: (listener) => port.on('message', (batch: readonly object[]) => batch.forEach(listener)),
    onClose: (listener) => port.on('close', () => listener('the thread of the journeys has ended')),
  };
}
