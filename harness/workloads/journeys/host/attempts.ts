/** Repeats a step that is safe to repeat, and claims no more of it than all its attempts together show. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isDefinite } from '../../../../core/history/index.ts';
import type { Attempted } from '../messages.ts';
import { headerOf } from './http.ts';

const backOffMs = { first: 50, max: 1000 };

export interface Attempts extends Attempted {
  readonly attempts: number;
}

export interface Trying {
  readonly result: Promise<Attempts>;
  giveUp(reason: string): void;
}

/** The signal of an attempt aborts after `deadlineMs`. The attempt need not heed it. */
export function keepTrying(
  attempt: (signal: AbortSignal) => Promise<Attempted>,
  { retryMs, deadlineMs, onNoAnswer }: { retryMs: number; deadlineMs: number; onNoAnswer?: (() => void) | undefined },
): Trying {
  let until = performance.now() + retryMs;
  let abandon: ((message: string) => void) | undefined;
  const once = (): Promise<Attempted> => {
    const controller = new AbortController();
    const timer = setTimeout(() => abandon?.(`no answer within ${deadlineMs} ms`), deadlineMs);
    return new Promise<Attempted>((resolve, reject) => {
      abandon = (message) => {
        resolve({ outcome: 'no answer', error: { code: 'timeout', message } });
        controller.abort(new Error(message));
      };
      attempt(controller.signal).then(resolve, reject);
    }).finally(() => clearTimeout(timer));
  };
  const all = async (): Promise<Attempts> => {
    let mayHaveHappened = false;
    for (let attempts = 1; ; attempts += 1) {
      const last = await once();
      const { outcome, error, response } = last;
      if (error === undefined) return Object.assign(last, { attempts });
      if (outcome === 'no answer') onNoAnswer?.();
      const askedMs = Number(response && headerOf(response, 'retry-after')) * 1000 || 0;
      const waitMs = Math.max(askedMs, Math.min(backOffMs.max, backOffMs.first * 2 ** (attempts - 1)));
      const goesOn = (outcome === 'no answer' || error.code === 'overloaded') && performance.now() + waitMs < until;
      if (goesOn) await sleep(waitMs);
      if (!goesOn || until === 0) {
        if (!mayHaveHappened || !isDefinite(error.code)) return { ...last, attempts };
        const message = `${error.message}, after an attempt without an answer`;
        return { ...last, attempts, outcome: 'no answer', error: { code: 'indeterminate', message } };
      }
      mayHaveHappened ||= !isDefinite(error.code);
    }
  };
  return {
    result: all(),
    giveUp(reason) {
      until = 0;
      abandon?.(reason);
    },
  };
}
