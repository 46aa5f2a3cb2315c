import { standIn } from 'seamproof';
import { create, posting, shop } from '../lib/target.ts';

const provider = (...routes: string[]) =>
  standIn({ routes: Object.fromEntries(routes.map((route) => [route, create])), idempotency: 'Idempotency-Key' });

export default shop('1s', {
  'pay.example': provider('POST /charges', 'POST /refunds'),
  'stock.example': provider('POST /holds'),
});
export const order = posting('order', '/orders');
