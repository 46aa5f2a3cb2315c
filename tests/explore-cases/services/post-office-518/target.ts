import { compose, defineTarget, standIn } from 'seamproof';
import { create, shop } from '../lib/target.ts';

const target = shop('3s', {
  'mail.example': standIn({ idempotency: 'Idempotency-Key', routes: { 'POST /send': create } }),
});

const { ready } = compose('compose.yaml');

export default defineTarget({ ...target, ready: { ...ready, worker: /celery@.* ready/ } });
