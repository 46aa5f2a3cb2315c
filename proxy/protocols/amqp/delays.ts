/**
 * RabbitMQ delays a message by a queue without consumers, whose messages expire into a dead letter exchange. The
 * declarations show such queues. They don't show a policy that does the same.
 */
import type { Redelivery } from '../../../core/evidence/traffic.ts';
import { RecentMap } from '../../messages/recent-map.ts';

/** Names in a table, each with its length before it. */
const [lifeName, deadLetterName] = [Buffer.from('\x0dx-message-ttl'), Buffer.from('\x16x-dead-letter-exchange')];
/** By the letter of an integer's type. */
const widths: Readonly<Record<string, number>> = { b: 1, B: 1, s: 2, u: 2, U: 2, I: 4, i: 4, l: 8, L: 8 };

function lifeMsIn(table: Buffer): number | undefined {
  if (!table.includes(lifeName)) return undefined;
  const at = table.indexOf(lifeName) + lifeName.length;
  const digits = table.toString('hex', at + 1, at + 1 + (widths[table.toString('latin1', at, at + 1)] ?? 0));
  return digits === '' ? undefined : Number.parseInt(digits, 16);
}

export class Delays {
  readonly #delaysMs = new RecentMap<string, number>(1000);
  #longestMs: number | undefined;

  /** `table`: the arguments of its declaration. */
  declared(queue: string, table: Buffer): void {
    const lifeMs = table.includes(deadLetterName) ? lifeMsIn(table) : undefined;
    if (lifeMs === undefined) return;
    this.#delaysMs.set(queue, lifeMs);
    this.#longestMs = Math.max(lifeMs, this.#longestMs ?? 0);
  }

  afterPublish(queue: string): Redelivery | undefined {
    const inMs = this.#delaysMs.get(queue);
    return inMs === undefined ? undefined : { inMs, isUncertain: true };
  }

  /** Only the bindings could tell which of these queues a rejected message goes to. */
  afterReject(): Redelivery | undefined {
    return this.#longestMs === undefined ? undefined : { inMs: this.#longestMs, isUncertain: true };
  }
}

export const createDelays = (): Delays => new Delays();
