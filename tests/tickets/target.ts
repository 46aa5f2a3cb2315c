import { compose, defineJourney, defineTarget, standIn } from 'seamproof';

type Payment = { reference: string; amount: number; card?: string };
type Order = { reference: string; seats: number };
type Booking = { id: string; status: string };

const notification = (type: string, id: string, { reference, amount }: Payment) => ({
  headers: { authorization: 'Bearer local-webhook-token' },
  json: { id: `evt-${id}`, type, reference, amount },
});

const voided = new Set<string>();

export default defineTarget({
  name: 'tickets',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  horizon: '4s',
  standIns: {
    'pay.example': standIn({
      idempotency: 'Idempotency-Key',
      routes: {
        'POST /charges': async (request, { id, webhook }) => {
          const charge = (await request.json()) as Payment;
          if (charge.card === 'tok_declined') return Response.json({ error: 'card_declined' }, { status: 402 });
          webhook('api', '/webhooks/pay', notification('charge.succeeded', id, charge));
          return Response.json({ id }, { status: 201 });
        },
        'POST /refunds': async (request, { id, webhook }) => {
          webhook('api', '/webhooks/pay', notification('refund.succeeded', id, (await request.json()) as Payment));
          return Response.json({ id }, { status: 201 });
        },
      },
    }),
    'venue.example': standIn({
      idempotency: 'Idempotency-Key',
      routes: {
        'POST /orders': async (request, { id }) => {
          const { reference, seats } = (await request.json()) as Order;
          if (voided.has(reference)) return Response.json({ error: 'reference_voided' }, { status: 409 });
          const barcodes = Array.from({ length: seats }, (_, seat) => `${id}-${seat + 1}`);
          return Response.json({ id, barcodes }, { status: 201 });
        },
        'POST /voids': async (request, { id }) => {
          voided.add(((await request.json()) as Order).reference);
          return Response.json({ id }, { status: 201 });
        },
      },
    }),
    'mail.example': standIn({
      idempotency: 'Idempotency-Key',
      routes: { 'POST /messages': (_request, { id }) => Response.json({ id }, { status: 202 }) },
    }),
  },
});

const signedIn = (customer: string) => ({ 'x-customer-email': `${customer}@customers.example` });

const twoSeats = (customer: string, key: string) => ({
  method: 'POST',
  headers: { ...signedIn(customer), 'idempotency-key': key },
  json: { event: 'spring-festival', seats: 2, card: 'tok_visa' },
  retry: true,
});

export const book = defineJourney({
  name: 'book',
  async run(t) {
    const response = await t.fetch('/bookings', twoSeats(t.id('customer'), t.id('booking-key')));
    if (response.ok) t.follow(((await response.json()) as Booking).id);
  },
});

export const cancel = defineJourney({
  name: 'cancel',
  async run(t) {
    const headers = signedIn(t.id('customer'));
    const booking = await t.withoutFaults(async () => {
      const response = await t.fetch('/bookings', twoSeats(t.id('customer'), t.id('booking-key')));
      if (!response.ok) return undefined;
      let seen = (await response.json()) as Booking;
      t.follow(seen.id);
      for (let looks = 0; looks < 20 && ['charging', 'issuing'].includes(seen.status); looks++) {
        await t.sleep(500);
        seen = (await (await t.fetch(`/bookings/${seen.id}`, { headers, retry: true })).json()) as Booking;
      }
      return seen;
    });
    // A customer without tickets has nothing to give back.
    if (booking?.status !== 'confirmed') return;
    await t.fetch(`/bookings/${booking.id}/cancel`, {
      method: 'POST',
      headers: { ...headers, 'idempotency-key': t.id('cancel-key') },
      retry: true,
    });
  },
});
