// The bug: the customer is told of success while the order is only in memory. Only a crash loses it.
import { setTimeout as sleep } from 'node:timers/promises';
import { saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

async function saveLater(id) {
  do await sleep(50);
  while (!(await saveOrder(id).catch(() => false)));
}

serveOrders((id) => void saveLater(id));
