// A correct service, except that it exits once: after its first order, when no fault has been injected yet.
import { existsSync, writeFileSync } from 'node:fs';
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

const flag = `${process.env.DATA_DIR}/crashed`;

serveOrders(async (id) => {
  const charge = () => post('http://pay.example/charges', { order: id, cents: 1900 }, { 'idempotency-key': id });
  await charge().catch(charge).catch(charge);
  if (existsSync(flag)) return;
  writeFileSync(flag, '');
  setTimeout(() => process.exit(3), 50);
});
