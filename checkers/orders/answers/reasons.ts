/**
 * Rules about refusals: an order is rejected only if its payment was declined, or if its stock can have been short at
 * some moment. And a payment above the limit is never accepted.
 *
 * How much stock was free at which moment can't be seen from outside. So each order counts as holding its units from
 * the moment when a customer first asked for it until an answer said that it was rejected or cancelled. If even then
 * enough was left, the shop had no reason to refuse.
 */
import type { LedgerOrder, OrderLedger, OrderPromises } from '../../../core/evidence/orders.ts';
import { type Findings, operationIndexes, stringField } from '../../evidence/index.ts';
import { Holdings, type OrderCall, quantitiesBySku, showsItems, stockMayBeEventual } from '../evidence/index.ts';
import type { Placements } from './bodies.ts';
import type { Clause } from './clauses.ts';

/** A shop may give up an order that it could not finish for this long. */
const patienceNs = 60e9;

/** When an order can have held stock, and the calls that show it. Times are nanoseconds since the run began. */
interface Course {
  readonly order: LedgerOrder;
  readonly placements: readonly OrderCall[];
  readonly from: number;
  /** `Infinity`: no answer said that it had ended without a sale. */
  readonly to: number;
  readonly shown: OrderCall | undefined;
}

export interface ReasonsExamined {
  readonly rejectionsExplained: number;
  readonly declinesExpected: number;
}

export function checkReasons(
  ledger: OrderLedger,
  callsByOrder: ReadonlyMap<string, readonly OrderCall[]>,
  placements: Placements,
  { orders: promises, endedAt }: { readonly orders: OrderPromises; readonly endedAt: number },
  findings: Findings<Clause>,
): ReasonsExamined {
  const courses = ledger.orders.map((order) =>
    courseOf(order, callsByOrder.get(order.orderId) ?? [], placements.of(order.orderId)),
  );
  const mayBeShort = shortageOf(courses, ledger);
  const hasItems = showsItems(ledger);
  const { declinesAboveCents } = promises;
  const mayBeDeclined = ({ amountCents }: LedgerOrder): boolean =>
    declinesAboveCents === undefined || amountCents > declinesAboveCents;
  let [rejectionsExplained, declinesExpected] = [0, 0];
  for (const course of courses) {
    const { order, shown, placements: asked } = course;
    const { orderId, status, amountCents } = order;
    if (declinesAboveCents !== undefined && amountCents > declinesAboveCents) declinesExpected += 1;
    if (status === 'CONFIRMED' && declinesAboveCents !== undefined && amountCents > declinesAboveCents) {
      findings.violation('accepted-though-declined', {
        summary: `Order ${orderId} of ${amountCents} cents was confirmed, but the shop declines payments above ${declinesAboveCents} cents.`,
        operations: operationIndexes(...asked),
        data: { orderId, amountCents, declinesAboveCents },
      });
    }
    if (status !== 'REJECTED' || asked.length === 0) continue;
    const stated = stringField(shown?.completion?.value, 'rejection');
    const isExplained =
      Math.min(course.to, endedAt) - course.from > patienceNs ||
      (stated !== 'insufficient-stock' && mayBeDeclined(order)) ||
      (stated !== 'payment-declined' && (!hasItems || mayBeShort(course)));
    if (isExplained) {
      rejectionsExplained += 1;
      continue;
    }
    findings.violation('rejected-without-reason', {
      summary:
        `Order ${orderId} was rejected${stated === undefined ? '' : ` (${stated})`}, but ` +
        `${stated === 'payment-declined' ? `its ${amountCents} cents are not above the limit of ${declinesAboveCents}` : 'there was enough stock for it all the time'}.`,
      operations: operationIndexes(...asked.slice(0, 1), ...(shown === undefined || asked[0] === shown ? [] : [shown])),
      data: { orderId, amountCents, items: order.items, ...(stated === undefined ? {} : { rejection: stated }) },
    });
  }
  return { rejectionsExplained, declinesExpected };
}

function courseOf(order: LedgerOrder, calls: readonly OrderCall[], placements: readonly OrderCall[]): Course {
  const from = placements.reduce(
    (earliest, { invocation }) => Math.min(earliest, invocation.time),
    Number.POSITIVE_INFINITY,
  );
  let shown: OrderCall | undefined;
  for (const call of calls) {
    if (call.completion === undefined || (call.status !== 'REJECTED' && call.status !== 'CANCELLED')) continue;
    if (call.completion.time < (shown?.completion?.time ?? Number.POSITIVE_INFINITY)) shown = call;
  }
  // An order that no customer of this run placed may have held its units from the start.
  return {
    order,
    placements,
    from: placements.length === 0 ? 0 : from,
    to: shown?.completion?.time ?? Number.POSITIVE_INFINITY,
    shown,
  };
}

/** Says whether the stock of an order can have been short. */
function shortageOf(courses: readonly Course[], ledger: OrderLedger): (course: Course) => boolean {
  // With eventual stock, a node refuses by what it knows, which may be less than there is.
  const initialUnits = new Map(
    stockMayBeEventual(ledger) ? [] : ledger.stock?.map(({ sku, initial }) => [sku, initial]),
  );
  const holdings = new Holdings(courses.map(({ order, from, to }) => ({ items: order.items, from, to })));
  // What can have been held at some moment of an order contains the order itself.
  return ({ order, from, to }) =>
    [...quantitiesBySku(order.items).keys()].some(
      (sku) => holdings.atMost(sku, from, to) > (initialUnits.get(sku) ?? Number.NEGATIVE_INFINITY),
    );
}
