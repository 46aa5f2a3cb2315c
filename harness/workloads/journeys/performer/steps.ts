/** The steps of journeys, on the side of the user's code. The host records them, and decides when to try again. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isDefinite } from '../../../../core/history/errors.ts';
import type { Remote } from '../../../../core/util/channel.ts';
import { messageOf } from '../../../../core/util/message-of.ts';
import { Refusal } from '../../client/refusal.ts';
import type { RunContext, StepOptions } from '../definition.ts';
import type { Attempted, Host, Performer, StepOrder } from '../messages.ts';
import { requestOf, responseOf, retryMsOf, watchingErrors } from './fetch.ts';

/** Ends a journey in the usual way: the customer doesn't know what has happened. */
export class NoAnswer extends Error {
  override readonly name = 'NoAnswer';
}

/** The actor of a race whose code is running. So it may as well use the `t` of its journey, as closures do. */
export const actorNow = new AsyncLocalStorage<string>();

export function answerOf(what: string, { outcome, error, response }: Attempted): Response {
  if (outcome === 'no answer' || response === undefined) throw new NoAnswer(`${what} got no answer: ${error?.message}`);
  return responseOf(response);
}

interface OpenStep {
  readonly work: (signal: AbortSignal) => unknown;
  /** The latest one. An earlier one may still end after its deadline. */
  attempt?: { readonly controller: AbortController; value?: unknown };
}

export interface Steps extends Pick<Performer, 'attempt' | 'abortAttempt'> {
  of(key: string): Pick<RunContext, 'fetch' | 'readBack' | 'step' | 'withoutFaults'>;
  /** Is called when `run` has ended. The errors of GraphQL that its last write got, if it never looked at them. */
  overlookedErrors(key: string): string | undefined;
}

export function createSteps(host: Remote<Host>): Steps {
  const open = new Map<number, OpenStep>();
  /** By journey. */
  const overlooked = new Map<string, string>();
  let lastStep = 0;
  const orderOf = (key: string, options: StepOptions): StepOrder => ({
    key,
    step: ++lastStep,
    retryMs: retryMsOf(options),
    actor: actorNow.getStore(),
  });
  return {
    overlookedErrors(key) {
      const errors = overlooked.get(key);
      overlooked.delete(key);
      return errors;
    },
    async attempt(step) {
      const opened = open.get(step) as OpenStep;
      const attempt: OpenStep['attempt'] = { controller: new AbortController() };
      opened.attempt = attempt;
      try {
        attempt.value = await opened.work(attempt.controller.signal);
        return { outcome: 'ok' };
      } catch (error) {
        attempt.value = error;
        const code = error instanceof Refusal ? error.code : 'unexpected-response';
        return { outcome: isDefinite(code) ? 'refused' : 'no answer', error: { code, message: messageOf(error) } };
      }
    },
    abortAttempt: (step) => open.get(step)?.attempt?.controller.abort(new DOMException('no answer', 'TimeoutError')),
    of: (key) => ({
      async fetch(input, options = {}) {
        const order = orderOf(key, options);
        const request = await requestOf(input, options);
        const giveUp = (): void => void host('giveUp', order).catch(() => undefined);
        options.signal?.throwIfAborted();
        options.signal?.addEventListener('abort', giveUp);
        try {
          const what = `${request.method} ${request.url}`;
          const attempted = await host('fetch', order, request);
          const response = answerOf(what, attempted);
          if (attempted.isRead) return response;
          overlooked.delete(key);
          // The loser of a race is meant to get errors.
          if (attempted.graphqlError === undefined || order.actor !== undefined) return response;
          overlooked.set(key, `${what} got only errors: ${attempted.graphqlError}`);
          return watchingErrors(response, () => overlooked.delete(key));
        } finally {
          options.signal?.removeEventListener('abort', giveUp);
        }
      },
      readBack: async (input, options = {}) => host('readBack', key, await requestOf(input, options)),
      async step(name, work, options = {}): Promise<Awaited<ReturnType<typeof work>>> {
        if (typeof name !== 'string' || typeof work !== 'function')
          throw new TypeError("t.step: expected a name and a function, for example t.step('pay', () => client.pay())");
        const order = orderOf(key, options);
        overlooked.delete(key);
        const opened: OpenStep = { work };
        open.set(order.step, opened);
        const { outcome, error } = await host('step', order, name).finally(() => open.delete(order.step));
        const value = opened.attempt?.value;
        if (outcome === 'ok') return value as Awaited<ReturnType<typeof work>>;
        // It may only say that the answer was a 503, so it is no violation. But it must not go unnoticed either.
        if ((value as Error | undefined)?.name === 'AssertionError')
          throw new Error(
            `an assertion inside the step ${name} failed (${error?.message}); to make it a promise, assert on what t.step returns`,
          );
        throw outcome === 'refused'
          ? value
          : new NoAnswer(`${name} got no answer: ${error?.message}`, { cause: value });
      },
      async withoutFaults(steps): Promise<Awaited<ReturnType<typeof steps>>> {
        await host('spare', key, true);
        try {
          return await steps();
        } finally {
          await host('spare', key, false);
        }
      },
    }),
  };
}
