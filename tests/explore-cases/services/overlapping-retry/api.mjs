// Asks for a payment, and tries again after a time-out. With MODE=no-key, only the order's id tells the tries apart.
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders(async (id) => {
  const headers = process.env.MODE === 'no-key' ? {} : { 'idempotency-key': id };
  const pay = () => post('http://payments:8080/payments', { id }, headers);
  await pay().catch(pay).catch(pay);
});
