/** Follows the requests of the nodes that do background work, and notes whose work each is. */
import type { EdgeName, FaultAction, FaultPlane, RequestView } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { keyPatternOf } from '../../core/evidence/journeys.ts';
import type { BackgroundWork } from './background-work.ts';
import { isLike, type JobRequest } from './work.ts';

export interface Sent extends EdgeName {
  readonly head: RequestView | TrafficRecord;
  /** The requests of jobs that it is like. Empty for heartbeats, and for whatever else is no background work. */
  like: readonly JobRequest[];
  /** The keys of the journeys that it names, or that its response has handed to the node. */
  customers: readonly string[];
  /** What may tell its job from others where no customer is named, by position. */
  readonly values: Map<string, string>;
  /** Absent while it is in flight. */
  record?: TrafficRecord;
}

export interface WorkWatch {
  /** In the order of their arrival. The list grows. */
  readonly sent: readonly Sent[];
  stop(): void;
}

/** A binary number or UUID behind its length, or a word with a digit. */
const valuePattern = new RegExp(
  [...[4, 8, 16].map((bytes) => `${String.fromCharCode(0, 0, 0, bytes)}.{${bytes}}`), '\\d[\\w-]*'].join('|'),
  'gs',
);
const searchedBytes = 16_384;
const valuesMax = 32;

/** Positions count from the end, because only the first use of a prepared statement begins with its text. */
function valuesIn(text: string, { path, idempotencyKey }: Sent['head']): Sent['values'] {
  const words = (text.match(valuePattern) ?? []).slice(-valuesMax).reverse();
  return new Map(Object.entries({ ...words, path, key: idempotencyKey ?? '', tail: text.slice(-64) } as object));
}

/** `decide` is asked about each request of a job and each BEGIN, before it is forwarded. */
export function watchWork(
  plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>,
  id: string,
  { points, nodes, idPrefix, ownersOf }: BackgroundWork,
  decide: (request: Sent, isServing: boolean) => FaultAction | undefined,
): WorkWatch {
  const jobs = [...new Set(points.map(({ job }) => job))];
  const roleOf = (node: string): string => nodes.find(({ name }) => name === node)?.role ?? node;
  const isWorker = (node: string): boolean => jobs.some(({ role }) => role === roleOf(node));
  const keyPattern = idPrefix && keyPatternOf(idPrefix);
  const sent: Sent[] = [];
  const texts = new WeakMap<RequestView, string>();
  // Both by the time of their arrival: what the workers have sent, and the worker that serves a request.
  const open = new Map<number, Sent>();
  const served = new Map<number, string>();

  const likeOf = ({ from, to }: EdgeName, head: Sent['head']): readonly JobRequest[] =>
    jobs.flatMap(({ role, requests }) =>
      role === roleOf(from) ? requests.filter((known) => isLike(known, roleOf(to), head)) : [],
    );
  const add = ({ from, to }: EdgeName, head: Sent['head'], text = ''): Sent => {
    const like = likeOf({ from, to }, head);
    const named = (keyPattern && `${head.path} ${text}`.match(keyPattern)) || ownersOf?.(head);
    const customers = [...new Set(named)];
    const one: Sent = { from, to, head, like, customers, values: like.length > 0 ? valuesIn(text, head) : new Map() };
    sent.push(one);
    return one;
  };

  const removeRule = plane.addRule({
    id,
    read(request, bytes) {
      if (isWorker(request.edge.from)) texts.set(request, bytes.toString('latin1', 0, searchedBytes));
    },
    decide(request) {
      const { edge, receivedAt, purpose } = request;
      if (purpose === 'setup' && !isBegin(request)) return undefined;
      if (isWorker(edge.to) && purpose !== 'idle') served.set(receivedAt, edge.to);
      if (!isWorker(edge.from)) return undefined;
      const one = add(edge, request, texts.get(request));
      open.set(receivedAt, one);
      return one.like.length > 0 || isBegin(request)
        ? decide(one, [...served.values()].includes(edge.from))
        : undefined;
    },
  });
  const stopListening = plane.onTraffic((record) => {
    served.delete(record.receivedAt);
    // A long poll may have begun before the watch.
    const one = open.get(record.receivedAt) ?? (isWorker(record.from) ? add(record, record) : undefined);
    open.delete(record.receivedAt);
    if (one === undefined) return;
    one.record = record;
    // A delivery may get its name only from the response.
    if (one.like.length === 0) one.like = likeOf(record, record);
    const handed = one.like.length > 0 && record.journeys === undefined ? record.returned : record.journeys;
    one.customers = [...new Set([...one.customers, ...(handed ?? [])])];
    if (record.requestDigest !== undefined) one.values.set('body', record.requestDigest);
  });
  return {
    sent,
    stop() {
      removeRule();
      stopListening();
    },
  };
}

export const isBegin = ({ name = '' }: Sent['head']): boolean => /^(?:BEGIN|START(?: TRANSACTION)?)$/.test(name);

export const does = ({ like }: Sent, what: JobRequest['does']): boolean => like.some((known) => known.does === what);

export const transactionOf = ({ head, record }: Sent): string | undefined => record?.transaction ?? head.transaction;

/** The requests of its transaction so far, or only itself. */
export function withItsTransaction(one: Sent, sent: readonly Sent[]): readonly Sent[] {
  const transaction = transactionOf(one);
  return transaction === undefined ? [one] : sent.filter((other) => transactionOf(other) === transaction);
}

export const endsTransaction = ({ record }: Sent): boolean =>
  record !== undefined &&
  (record.effect === 'applied' ||
    /^(?:COMMIT|ROLLBACK(?! TO)|EXEC\b|DISCARD|abortTransaction)/i.test(record.name ?? ''));

const hasFailed = ({ record }: Sent): boolean => (record?.status ?? 0) >= 400;

/** It has changed something, or has got a message. */
export function hasEffect(one: Sent): boolean {
  const { record } = one;
  if (record?.outcome !== 'completed' || hasFailed(one)) return false;
  return record.purpose === 'delivery' || record.purpose === 'ack' || (record.effect !== 'none' && !record.isEmpty);
}

/** It is a poll, a claim or a delivery, and has found work. */
export const bringsWork = (one: Sent): boolean =>
  does(one, 'start') && one.record !== undefined && one.record.purpose !== 'idle' && one.record.isEmpty !== true;
