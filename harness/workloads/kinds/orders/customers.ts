/**
 * Customers of a shop, and what they do next. They are not well behaved: they try again when an answer doesn't come,
 * sometimes with another body under the same key, order the same thing twice on purpose, and cancel late.
 *
 * The seed alone decides what new orders contain, and in which order they come. What customers repeat, read and cancel
 * depends on responses.
 */
import type { OrderPromises } from '../../../../core/evidence/orders.ts';
import type { Operation } from '../../../../core/history/index.ts';
import { createRandom, type OperationTemplate, type Random, type Seed } from '../../generator/index.ts';
import { type Basket, drawBasket, withOneChange } from './baskets.ts';
import { type CancelOrderValue, type PlaceOrderValue, placedOrder } from './order-calls.ts';

export const placeShare = 0.6;
export const readShare = 0.3;
const waitShare = 0.25;
const readableCount = 64;
const cancellableCount = 16;
/** Customers also read and cancel orders from long ago: one in so many is remembered for the rest of the run. */
const oldOneIn = 16;
const oldCount = 64;
const oldShare = 0.2;
/** Share of the reads by customers who cancel. */
const watchShare = 0.5;
/** Share of the reads that ask for the newest order. A node that is only a little behind doesn't know it yet. */
const newestShare = 0.25;
/** Share of the reads that ask for the stock of a SKU. */
const stockShare = 0.1;
/** Share of the placements that order the same as the last one, under a key of their own. */
const twiceShare = 0.05;
/**
 * Share of the placements that repeat one without an answer, while there is any, and share that repeat one with an
 * answer.
 */
const againShare = 0.35;
const anywayShare = 0.05;
/**
 * One in so many repetitions changes a detail of the order. Customers count them: half a minute without faults has
 * about 25 repetitions, and by chance one such run in fifty would have no changed one.
 */
const changedOneIn = 6;
const rememberedCount = 64;

export interface Customers {
  readonly keyPrefix: string;
  readonly promises: OrderPromises;
  /** Draws only the kind of each operation, so that responses can't change the sequence of kinds. */
  readonly kinds: Random;
  /** Draws the contents of orders. */
  readonly details: Random;
  /** Draws which known order is repeated, read or cancelled. */
  readonly choices: Random;
  /** How many orders were placed. */
  readonly placed: number;
  /** How many placements were sent again. */
  readonly repeated: number;
  readonly last: Basket | undefined;
  /** The latest placements. */
  readonly sent: readonly PlaceOrderValue[];
  /** Placements and cancellations that may have failed, so customers try them again. */
  readonly unanswered: readonly PlaceOrderValue[];
  readonly unansweredCancels: readonly CancelOrderValue[];
  readonly readable: readonly string[];
  /** Orders without an attempt to cancel them, and that were not rejected at once. */
  readonly cancellable: readonly string[];
  /** Some of the orders from long ago. */
  readonly old: readonly string[];
  readonly learned: number;
  readonly failures: number;
  /** The last order that a customer tried to cancel, and the next one to be cancelled. */
  readonly watched: readonly string[];
  /** Orders whose customers were told that they are cancelled. They want to see it. */
  readonly toldCancelled: readonly string[];
}

export function firstCustomers(seed: Seed, keySuffix: string, promises: OrderPromises): Customers {
  return {
    keyPrefix: `order-${seed}${keySuffix}`,
    promises,
    kinds: createRandom(seed, 'workload/orders/kinds'),
    details: createRandom(seed, 'workload/orders/details'),
    choices: createRandom(seed, 'workload/orders/choices'),
    placed: 0,
    repeated: 0,
    last: undefined,
    sent: [],
    unanswered: [],
    unansweredCancels: [],
    readable: [],
    cancellable: [],
    old: [],
    learned: 0,
    failures: 0,
    watched: [],
    toldCancelled: [],
  };
}

/** After these errors nothing has happened, but it may succeed later. */
const passing: ReadonlySet<string> = new Set(['not-leader', 'unavailable', 'overloaded', 'connection-refused']);

function wantsAgain({ type, error }: Operation): boolean {
  return type === 'info' || (type === 'fail' && passing.has(error?.code ?? ''));
}

export function learn(before: Customers, event: Operation): Customers {
  const { type, f, key, value } = event;
  if (type === 'invoke') return before;
  const state = type === 'fail' ? { ...before, failures: before.failures + 1 } : before;
  // Every other customer believes that it failed and gives up. If something happened all the same, a second attempt
  // would hide that.
  if (type === 'fail' && state.failures % 2 === 0) return state;
  if (f === 'cancel-order' && wantsAgain(event) && key !== undefined) {
    const again: CancelOrderValue = { orderId: key, cancelKey: cancelKeyOf(key) };
    return { ...state, unansweredCancels: [...state.unansweredCancels, again].slice(-rememberedCount) };
  }
  if (f === 'cancel-order' && type === 'ok' && key !== undefined) {
    return { ...state, toldCancelled: [...state.toldCancelled, key].slice(-cancellableCount) };
  }
  if (f !== 'place-order') return state;
  if (wantsAgain(event)) {
    const sent = state.sent.find(({ orderKey }) => orderKey === key);
    return sent === undefined ? state : { ...state, unanswered: [...state.unanswered, sent].slice(-rememberedCount) };
  }
  const order = type === 'ok' ? placedOrder(value) : undefined;
  if (order === undefined || state.readable.includes(order.orderId)) return state;
  const { orderId, status } = order;
  return {
    ...state,
    learned: state.learned + 1,
    readable: [...state.readable, orderId].slice(-readableCount),
    cancellable: status === 'REJECTED' ? state.cancellable : [...state.cancellable, orderId].slice(-cancellableCount),
    old: state.learned % oldOneIn === 0 ? [...state.old, orderId].slice(-oldCount) : state.old,
  };
}

export function draw(before: Customers): { readonly template: OperationTemplate; readonly next: Customers } {
  const state = {
    ...before,
    kinds: before.kinds.clone(),
    details: before.details.clone(),
    choices: before.choices.clone(),
  };
  const kind = state.kinds.float();
  if (kind >= placeShare + readShare && state.unansweredCancels.length + state.cancellable.length > 0)
    return cancel(state);
  if (kind >= placeShare && state.readable.length > 0) return read(state);
  return place(state);
}

type Drawn = ReturnType<typeof draw>;

const cancelKeyOf = (orderId: string): string => `cancel-${orderId}`;

function cancel(state: Customers): Drawn {
  const { choices, watched, cancellable, old, unansweredCancels } = state;
  const [again] = unansweredCancels;
  if (again !== undefined && (cancellable.length === 0 || choices.chance(againShare))) {
    const next = { ...state, unansweredCancels: unansweredCancels.slice(1) };
    return { template: { f: 'cancel-order', key: again.orderId, value: again }, next };
  }
  const known = watched.at(-1);
  const orderId =
    old.length > 0 && choices.chance(oldShare)
      ? choices.pick(old)
      : known !== undefined && cancellable.includes(known)
        ? known
        : choices.pick(cancellable);
  const others = cancellable.filter((other) => other !== orderId);
  const following = others.length === 0 ? [] : [choices.pick(others)];
  return {
    template: {
      f: 'cancel-order',
      key: orderId,
      value: { orderId, cancelKey: cancelKeyOf(orderId) } satisfies CancelOrderValue,
    },
    next: { ...state, cancellable: others, watched: [orderId, ...following] },
  };
}

function read(state: Customers): Drawn {
  const { choices, watched, readable, old, last, promises } = state;
  if (choices.chance(stockShare)) {
    const skus = [...(promises.scarceSkus ?? []), ...(last?.items.map(({ sku }) => sku) ?? [])];
    if (skus.length > 0) return { template: { f: 'read-stock', key: choices.pick(skus) }, next: state };
  }
  const [told, ...others] = state.toldCancelled;
  if (told !== undefined && choices.chance(watchShare)) {
    return { template: { f: 'read-order', key: told }, next: { ...state, toldCancelled: others } };
  }
  const newest = readable.at(-1);
  if (newest !== undefined && choices.chance(newestShare))
    return { template: { f: 'read-order', key: newest }, next: state };
  const orders =
    watched.length > 0 && choices.chance(watchShare)
      ? watched
      : old.length > 0 && choices.chance(oldShare)
        ? old
        : readable;
  return { template: { f: 'read-order', key: choices.pick(orders) }, next: state };
}

function place(state: Customers): Drawn {
  const { choices, unanswered, sent } = state;
  const [again, ...others] = unanswered;
  const mayRepeat = state.promises.idempotencyKeys !== false;
  if (mayRepeat && again !== undefined && choices.chance(againShare))
    return repeat({ ...state, unanswered: others }, again);
  if (mayRepeat && sent.length > 0 && choices.chance(anywayShare))
    return repeat(state, { ...choices.pick(sent), wait: 'terminal' });
  const value = nextOrder(state);
  const next = { ...state, placed: state.placed + 1, last: value, sent: [...sent, value].slice(-rememberedCount) };
  return { template: { f: 'place-order', key: value.orderKey, value }, next };
}

/** The same key again. The next process sends it, often to another node. */
function repeat(state: Customers, sent: PlaceOrderValue): Drawn {
  const repeated = state.repeated + 1;
  const value = repeated % changedOneIn === 0 ? withOneChange(sent, repeated / changedOneIn, state.choices) : sent;
  return { template: { f: 'place-order', key: value.orderKey, value }, next: { ...state, repeated } };
}

function nextOrder({ keyPrefix, details, placed, last, promises }: Customers): PlaceOrderValue {
  const basket = drawBasket(details, promises);
  const isPatient = details.chance(waitShare);
  const { customer, amountCents, items } = details.chance(twiceShare) && last !== undefined ? last : basket;
  // A customer who buys something scarce waits for the result. It shows the checkers when the units are free again.
  const wait = isPatient || items.some(({ sku }) => promises.scarceSkus?.includes(sku)) ? 'terminal' : 'durable';
  return { orderKey: `${keyPrefix}-${placed + 1}`, customer, amountCents, items, wait };
}
