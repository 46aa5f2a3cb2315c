import { standIn } from 'seamproof';
import { shop } from '../lib/target.ts';

export default shop('2s', {
  'pay.example': standIn({
    idempotency: 'Idempotency-Key',
    routes: {
      'POST /charges': (_request, { id, webhook }) => {
        webhook('api', '/paid', { json: { payment: id } });
        return Response.json({ id });
      },
    },
  }),
});
