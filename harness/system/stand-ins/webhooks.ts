/** Delivers the webhooks of a stand-in at least once, as providers do. */

import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, type Dispatcher, errors } from 'undici';
import { z } from 'zod';
import { counted } from '../../../core/util/counted.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { requireShape } from '../../user-code/index.ts';
import type { StandInContext, WebhookInit } from './definition.ts';
import { strayErrors } from './stray-errors.ts';

export interface WebhookOptions {
  readonly name: string;
  /** Where the links from the stand-in to the nodes of a role begin. Rejects if there are no such nodes. */
  urlsOf(role: string): Promise<readonly string[]>;
  mistake(text: string): void;
  /** How many of them a fault keeps from their service. The next may overtake those. */
  held(): number;
  /** How much longer the first attempt at a node may take, since a development server compiles its handler then. */
  readonly compileMs: number;
  /** Ends all deliveries. */
  readonly signal: AbortSignal;
}

export interface Webhooks {
  /** The function never throws, because a timer of the user may call it, where nothing would catch the error. */
  after(handled: Promise<unknown>): StandInContext['webhook'];
  readonly untilDelivered: () => Promise<void>;
  pendingWork(): string | undefined;
}

interface Delivery {
  readonly role: string;
  readonly path: string;
  lastStatus?: number;
  /** The handler's previous one. */
  readonly behind: Delivery | undefined;
  readonly sent: PromiseWithResolvers<void>;
}

type Message = Pick<Dispatcher.RequestOptions, 'method' | 'path' | 'headers' | 'body'>;

const backOffMs = { first: 50, max: 2000 };
const timeoutMs = 5000;
/** A webhook is held for about so long before the next overtakes it. */
const turnMs = 500;
/** Less than a handler may take. */
const patienceMs = 8000;
const pollMs = 20;
/** A node that comes back must not be flooded with all that has piled up. */
const connectionsMax = 32;

const schema = z.strictObject({
  path: z.string().startsWith('/', "expected a path such as '/paid'"),
  method: z.string().optional(),
  headers: z.unknown().optional(),
  body: z.custom((body) => (body as object | null)?.constructor !== Object, 'an object belongs in `json`').optional(),
  json: z.unknown().optional(),
  delayMs: z.number().min(0).max(20_000).optional(),
  inTurn: z.boolean().optional(),
});

export function openWebhooks({ name, urlsOf, mistake, held, compileMs, signal }: WebhookOptions): Webhooks {
  const agent = new Agent({ connections: connectionsMax, bodyTimeout: timeoutMs, allowH2: false });
  signal.addEventListener('abort', () => void agent.destroy());
  const pending = new Set<Delivery>();
  let count = 0;
  /** The attempts that have no answer yet. */
  const open = new Set<Promise<void>>();
  let queue = Promise.resolve();
  const takeTurn = async (answered: Promise<void>): Promise<void> => {
    // Under load, one at a time would never catch up.
    while (open.size > 0 && pending.size <= connectionsMax) {
      await Promise.race([...open, sleep(turnMs, undefined, { signal })]);
      if (open.size <= held()) break;
    }
    open.add(answered);
  };

  const called = new Set<string>();
  const compiling = new Set<Delivery>();
  const attempt = (delivery: Delivery, message: Message, origin: string): Promise<Dispatcher.ResponseData> => {
    if (compileMs > 0 && !called.has(origin)) compiling.add(delivery);
    const headersTimeout = timeoutMs + (compiling.has(delivery) ? compileMs : 0);
    return agent.request({ ...message, origin, headersTimeout }).finally(() => {
      if (compiling.delete(delivery)) called.add(origin);
    });
  };

  const deliver = async (delivery: Delivery, init: WebhookInit, handled: Promise<unknown>): Promise<void> => {
    const message = await messageFor(delivery.path, init);
    const urls = await urlsOf(delivery.role);
    await handled;
    await sleep(init.delayMs ?? 0, undefined, { signal });
    const { behind, sent } = delivery;
    if (init.inTurn === true) await behind?.sent.promise;
    sent.resolve();
    count += 1;
    for (let turn = count, waitMs = backOffMs.first; ; turn += 1, waitMs = Math.min(2 * waitMs, backOffMs.max)) {
      const answered = Promise.withResolvers<void>();
      if (init.inTurn === true) {
        queue = queue.then(() => takeTurn(answered.promise));
        await queue;
      } else open.add(answered.promise);
      try {
        const { statusCode, body } = await attempt(delivery, message, urls[turn % urls.length] ?? '');
        await body.dump();
        if (statusCode < 300) return;
        delivery.lastStatus = statusCode;
      } catch (error) {
        if (error instanceof errors.InvalidArgumentError) throw error;
      } finally {
        open.delete(answered.promise);
        answered.resolve();
      }
      await sleep(waitMs, undefined, { signal });
    }
  };

  return {
    after(handled) {
      let behind: Delivery | undefined;
      return (role, path, init = {}) => {
        const delivery: Delivery = { role, path, behind, sent: Promise.withResolvers<void>() };
        behind = delivery;
        pending.add(delivery);
        // A delivery opens proxies, whose errors are not the user's.
        void strayErrors
          .run(undefined, deliver, delivery, init, handled)
          .catch((error: unknown) => mistake(`can't send a webhook: ${messageOf(error)}`))
          .finally(() => {
            pending.delete(delivery);
            delivery.sent.resolve();
          });
      };
    },
    async untilDelivered() {
      let endAt = performance.now() + patienceMs;
      const latest = endAt + compileMs;
      while (pending.size > held() && performance.now() < endAt) {
        await sleep(pollMs, undefined, { signal });
        if (compiling.size > 0) endAt = Math.min(latest, performance.now() + patienceMs);
      }
    },
    // Without the number of attempts, because a text that changes counts as progress.
    pendingWork() {
      const [oldest] = pending;
      if (oldest === undefined) return undefined;
      const { role, path, lastStatus = 'no answer yet' } = oldest;
      return `${counted`${pending.size} webhook[s]`} of ${name} without a 2xx (${path} at ${role}: ${lastStatus})`;
    },
  };
}

/** Encodes the body once, so that every attempt has the same bytes. */
async function messageFor(path: string, init: WebhookInit): Promise<Message> {
  requireShape('webhook', schema, { ...init, path }, "webhook('api', '/paid', { json: { id } })");
  const { method = 'POST', headers = {}, body = null, json } = init;
  const encoded = json === undefined ? new Response(body, { headers }) : Response.json(json, { headers });
  return {
    method: method.toUpperCase(),
    path,
    headers: Object.fromEntries(encoded.headers),
    body: Buffer.from(await encoded.arrayBuffer()),
  };
}
