/**
 * Describes shops that are correct by construction, and shops that lack one safeguard. A new rule of the judge adds its
 * part or its mistake here, and the behaviour in `shop.ts`.
 */
import * as fc from 'fast-check';
import type { EndingKind } from '../../../../core/evidence/exploration.ts';
import type { Tamper } from './backends.ts';
import { type Habit, seenHabits } from './habits.ts';
import type { CleanUp } from './periodic.ts';
import type { RaceName } from './racing.ts';

/**
 * How an order that is stored comes to its effect, whatever fails:
 *
 * - `sweeper`: before the response. A worker finishes orders that stay pending.
 * - `saga`: the same, but an order that fails or stays pending is cancelled, and its charge refunded.
 * - `outbox`: after the response, through an outbox, a broker and a consumer.
 * - `timer`: after the response, with retries on a timer. A service that starts goes on with pending orders.
 */
export const handOvers = ['sweeper', 'saga', 'outbox', 'timer'] as const;
type HandOver = (typeof handOvers)[number];

/**
 * What a correct shop does besides. `crash`: it ends when a write fails, and relies on its restart policy. `first use`:
 * only the first order changes a row. `pooled column`: an order names one of two connections. `rare heartbeat`: it
 * comes once or twice in a horizon. `statistics`: a worker adds a row now and then. `registration`: each start adds
 * one. `slow relay`: the outbox is polled once in a horizon. `claim`: by a function, whose response doesn't tell if it
 * wrote. `cursor`: it names the newest order, and each try uses up a number. `flushed count`: requests are counted in
 * memory, and written on a timer. `credits`: their number looks like a time.
 */
export const noises = [
  'heartbeat',
  'cache',
  'counter',
  'attempt log',
  'cart',
  'crash',
  'first use',
  'pooled column',
  'rare heartbeat',
  'statistics',
  'registration',
  'slow relay',
  'claim',
  'attempt counter',
  'cursor',
  'flushed count',
  'credits',
] as const;

interface MistakeRow {
  readonly in: readonly HandOver[];
  /** The explorer must find an ending of one of these kinds. Empty: it must have a doubt instead. */
  readonly endsAs: readonly EndingKind[];
  /** Without this, the safeguard may never be needed. */
  readonly needs?: Partial<Pick<Blueprint, 'hasRetry'>>;
}

const rows = {
  'no unique order': { in: handOvers, endsAs: ['doubled'], needs: { hasRetry: true } },
  'fresh key': { in: handOvers, endsAs: ['doubled'] },
  'late retry': { in: ['sweeper'], endsAs: ['doubled'] },
  'swallowed error': { in: ['sweeper', 'outbox', 'timer'], endsAs: ['lost'] },
  // A customer's retry would debit again, which is a second mistake.
  'swallowed debit': { in: handOvers, endsAs: ['lost'], needs: { hasRetry: false } },
  'no outbox': { in: ['outbox'], endsAs: ['lost'] },
  'ack first': { in: ['outbox'], endsAs: ['lost'] },
  'no recovery': { in: ['sweeper', 'saga'], endsAs: ['half done', 'review'] },
  // It is a loss only where a write between the response and the effect gives a kill its place.
  'no recovery at start': { in: ['timer'], endsAs: ['half done', 'lost'] },
  'blind retry': { in: handOvers, endsAs: ['doubled'] },
  // Their number looks like a time.
  'blind retry of credits': { in: handOvers, endsAs: ['doubled'] },
  // Without faults, the total equals the number of the newest order, as a cursor does.
  'blind retry of a total': { in: handOvers, endsAs: ['doubled'] },
  // So does a count of sold seats, which gives each order its number.
  'seat taken for each try': { in: handOvers, endsAs: ['doubled'] },
  'statement after rollback': { in: ['outbox'], endsAs: ['torn', 'lost'], needs: { hasRetry: false } },
  'error means declined': { in: ['saga'], endsAs: ['refused but done'] },
  'retry only at start': { in: ['timer'], endsAs: ['lost'] },
  'no refund': { in: ['saga'], endsAs: ['paid for nothing'] },
  'endless retry': { in: ['timer'], endsAs: ['stuck'] },
  'broken for good': { in: ['sweeper'], endsAs: ['stuck'] },
  'no restart policy': { in: ['sweeper', 'timer'], endsAs: ['died'] },
  'ends every few orders': { in: handOvers, endsAs: [] },
  'ends every few seconds': { in: handOvers, endsAs: [] },
} as const satisfies Record<string, MistakeRow>;

export type Mistake = keyof typeof rows;
export const mistakes: Readonly<Record<Mistake, MistakeRow>> = rows;

export interface Blueprint {
  readonly cleanUp?: CleanUp;
  readonly pingsEveryMs?: number;
  /** Between two runs of the relay of an outbox. */
  readonly relayMs?: number;
  readonly handOver: HandOver;
  /** What must happen once for each order: a call of the provider, or a row. A saga always charges. */
  readonly effect: 'charge' | 'invoice';
  readonly noise: readonly (typeof noises)[number][];
  readonly habits?: readonly Habit[];
  readonly mistake?: Mistake;
  readonly tamper?: Tamper;
  /** The customer may repeat the step that orders. */
  readonly hasRetry: boolean;
  /** When a worker takes a pending order for abandoned. Beyond the horizon, only ageing shows the recovery. */
  readonly abandonedAfterMs: number;
  /** Between two runs of that worker. Default: 0.5 s. */
  readonly sweepMs?: number;
  /** It doesn't look at older orders. */
  readonly looksBackMs?: number;
  /** Of a sweeper: if an effect fails, the customer is told of success, and the order is left to the worker. */
  readonly leavesErrors?: true;
  /** The worker must then wait for a lock to expire, which no ageing reaches. */
  readonly leaseMs?: number;
  /** Once an effect has failed, all orders are refused for so long. */
  readonly breakerMs?: number;
  /** Between two tries on a timer. Default: 1.5 s. */
  readonly retryMs?: number;
  /** Is asked before each of those tries. */
  readonly forgetsRetry?: () => boolean;
  /** Of a sweeper: it never sees an order that was stored right after another. */
  readonly overlooksRush?: true;
  /** Of a sweeper: it causes an effect again whose first try has failed, although the order is done by then. */
  readonly sweepsTwice?: true;
  /** Of a sweeper: is asked once for each order that it finds. If so, it never takes that order. */
  readonly forgetsOrder?: () => boolean;
  /** Tables that it reads once an order is stored. */
  readonly lookups?: readonly string[];
  /** From this order on, a column has another value, as the length of a stored response has once ids get longer. */
  readonly driftsAt?: number;
  /**
   * Of a sweeper: it leaves every other order to the worker, so the same call comes now from one, now from the other.
   */
  readonly takesTurns?: true;
  /** Between two writes of a `flushed count`. Default: 3.1 s. */
  readonly flushMs?: number;
  /** Each order moves a shared counter. If that fails, a timer in memory tries again after this time. */
  readonly recountsAfterMs?: number | undefined;
  /** A debit that fails is sent again only if it was applied. Its loss and its double can cancel in the total. */
  readonly debitsWrongly?: true;
  /** Of a timer: it tries three times, which is enough for any single failure. */
  readonly givesUp?: true;
  /** Of a timer: it gives up after so many tries. */
  readonly triesMax?: number;
  /** Of a timer: it gives up when the provider responds with this status, and tries again after any other failure. */
  readonly givesUpAt?: number;
  /** Once an effect has failed, all later ones do, until a restart. Orders are still stored. */
  readonly losesItsClient?: true;
  /** Each of those orders then gets a row in `retries`. */
  readonly notesRetries?: true;
  /** So long after a cart is made, a row is added that names no customer. */
  readonly suggestsAfterMs?: number;
  /** That row names its order. */
  readonly suggestsByName?: true;
  /** At the provider. Default: `/charges`. */
  readonly route?: string;
  /** Takes the place of the shop's services. */
  readonly race?: { readonly name: RaceName; readonly isRepaired: boolean };
  /** Default: 4 s. */
  readonly horizonMs?: number;
  readonly latencyMs: number;
  readonly startMs: number;
}

export const horizonMs = 4000;

export const plainShop: Blueprint = {
  handOver: 'sweeper',
  effect: 'charge',
  noise: [],
  hasRetry: false,
  abandonedAfterMs: 600_000,
  latencyMs: 1,
  startMs: 300,
};

const shops = (among: readonly HandOver[]): fc.Arbitrary<Blueprint> =>
  fc.record({
    handOver: fc.constantFrom(...among),
    effect: fc.constantFrom('charge', 'invoice'),
    noise: fc.subarray([...noises], { maxLength: 3 }),
    habits: fc.subarray([...seenHabits], { maxLength: 2 }),
    hasRetry: fc.boolean(),
    abandonedAfterMs: fc.constantFrom(600_000, 3000),
    latencyMs: fc.constantFrom(1, 5, 30),
    startMs: fc.constantFrom(50, 300, 2000),
  });

export const correctShops = shops(handOvers);

export const shopsWith = (mistake: Mistake): fc.Arbitrary<Blueprint> =>
  shops(mistakes[mistake].in).map((shop) => ({ ...shop, ...mistakes[mistake].needs, mistake }));
