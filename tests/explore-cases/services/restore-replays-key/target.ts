import { standIn } from 'seamproof';
import { create, shop } from '../lib/target.ts';

export { lastSeat } from '../lib/target.ts';
export default shop('2s', {
  'pay.example': standIn({
    idempotency: 'Idempotency-Key',
    routes: { 'POST /charges': create, 'POST /refunds': create },
  }),
});
