/**
 * Limits how many requests a service handles at once, and how many wait in a queue. A request that doesn't fit is shed:
 * refused at once, before any work. A request that waits past its deadline is shed too, because its caller has given
 * up. Work on such requests would keep the service overloaded.
 */
import { type Clock, type OutgoingResponse, problemResponse } from '../runtime/index.ts';
import type { Deadline } from './deadline.ts';

export interface LoadShedderOptions {
  readonly concurrencyMax: number;
  readonly queueMax: number;
}

export type ShedReason = 'queue-full' | 'deadline-passed' | 'caller-left';

export type Admission<Result> =
  { readonly kind: 'done'; readonly value: Result } | { readonly kind: 'shed'; readonly reason: ShedReason };

export interface LoadShedder {
  /** Runs `work` when the request's turn comes, or sheds the request. Rejects if `work` does. */
  run<Result>(
    caller: { readonly deadline: Deadline; readonly signal?: AbortSignal },
    work: () => Promise<Result>,
  ): Promise<Admission<Result>>;
  /** How many requests are being handled, and how many wait. */
  load(): { readonly working: number; readonly queued: number };
}

interface Waiting {
  readonly deadline: Deadline;
  readonly signal: AbortSignal | undefined;
  /** Called with the reason if the request is shed, or with `undefined` when its work can begin. */
  readonly decide: (shed: ShedReason | undefined) => void;
}

export function createLoadShedder(
  { concurrencyMax, queueMax }: LoadShedderOptions,
  clock: Clock,
  onShed: (reason: ShedReason) => void,
): LoadShedder {
  let working = 0;
  let queue: Waiting[] = [];

  const reasonToShed = ({ deadline, signal }: Pick<Waiting, 'deadline' | 'signal'>): ShedReason | undefined => {
    if (signal?.aborted === true) return 'caller-left';
    return clock.monotonicMs() >= deadline.atMs ? 'deadline-passed' : undefined;
  };

  const next = (): void => {
    while (working < concurrencyMax) {
      const first = queue.shift();
      if (first === undefined) return;
      const reason = reasonToShed(first);
      if (reason === undefined) working += 1;
      first.decide(reason);
    }
  };

  /** Removes the requests whose caller no longer waits, to make room for others. */
  const dropExpired = (): void => {
    const remaining: Waiting[] = [];
    for (const waiting of queue) {
      const reason = reasonToShed(waiting);
      if (reason === undefined) remaining.push(waiting);
      else waiting.decide(reason);
    }
    queue = remaining;
  };

  const waitForTurn = (deadline: Deadline, signal: AbortSignal | undefined): Promise<ShedReason | undefined> => {
    const reason = reasonToShed({ deadline, signal });
    if (reason !== undefined) return Promise.resolve(reason);
    if (working < concurrencyMax) {
      working += 1;
      return Promise.resolve(undefined);
    }
    if (queue.length >= queueMax) dropExpired();
    if (queue.length >= queueMax) return Promise.resolve('queue-full');
    return new Promise((decide) => queue.push({ deadline, signal, decide }));
  };

  return {
    run: async ({ deadline, signal }, work) => {
      const reason = await waitForTurn(deadline, signal);
      if (reason !== undefined) {
        onShed(reason);
        return { kind: 'shed', reason };
      }
      try {
        return { kind: 'done', value: await work() };
      } finally {
        working -= 1;
        next();
      }
    },
    load: () => ({ working, queued: queue.length }),
  };
}

/** A response with status 503. It tells the caller that nothing was done, and when to retry. */
export function shedResponse(reason: ShedReason, retryAfterSeconds: number): OutgoingResponse {
  const detail = `The node is overloaded and shed this request (${reason}). Nothing was done. Retry after ${retryAfterSeconds} s.`;
  return problemResponse({ code: 'overloaded', status: 503, detail }, { 'retry-after': String(retryAfterSeconds) });
}
