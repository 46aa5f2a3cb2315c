/**
 * Stops a response that a fault may lose. It and all behind it wait for the fault's choice, and are lost if it says so.
 */
import type { WriteQueue } from '../bytes/write-queue.ts';
import { choose, isUndecided } from '../choice.ts';
import { endIfEndless } from '../endless.ts';
import { effectOf } from '../request-view.ts';
import type { Exchange } from './exchange.ts';

export interface Interception {
  /** The way back to the caller. */
  readonly queue: WriteQueue;
  wait(milliseconds: number): Promise<void>;
  /** The request has not ended yet. */
  isCurrent(): boolean;
  /** From now on the caller gets nothing. */
  losing(): void;
  /** The response is being lost, and seems to have no end. */
  endless(): void;
}

/** Must be called before the first part of the response is queued. */
export function intercept(exchange: Exchange, { queue, wait, isCurrent, losing, endless }: Interception): void {
  const { action } = exchange;
  exchange.isIntercepted = true;
  const received = (): number | undefined =>
    isCurrent() && exchange.respondedAt === undefined ? exchange.responseBytes : undefined;
  const lose = (): void => {
    if (exchange.action?.does !== 'lose-response') return;
    queue.lose();
    losing();
    endIfEndless(received, wait, endless);
  };
  if (!isUndecided(action)) {
    queue.after(lose);
    return;
  }
  const chosen = new Promise<void>((resolve) => {
    exchange.choose = () => {
      exchange.choose = undefined;
      const { request, answer } = exchange;
      choose(action, answer && { ...answer, effect: effectOf(request, answer, true) }, (choice) => {
        exchange.action = choice;
        resolve();
      });
    };
  });
  queue.after(lose, chosen);
  endIfEndless(received, wait, () => exchange.choose?.());
}
