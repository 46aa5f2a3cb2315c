import { type StandInHandler, standIn } from 'seamproof';
import { posting, shop } from '../lib/target.ts';

const subscribe: StandInHandler = async (request, { id, webhook }) => {
  const { customer } = (await request.json()) as { customer: string };
  const send = (type: string, status: string, delayMs: number) =>
    webhook('api', '/webhook', {
      delayMs,
      json: { type, at: Date.now() + delayMs, subscription: { id, customer, status } },
    });
  send('created', 'incomplete', 0);
  send('updated', 'active', 500);
  return Response.json({ id });
};

export default shop('4s', {
  'pay.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /subscriptions': subscribe } }),
});
export const subscriptions = posting('subscribe', '/subscriptions', { retry: true });
