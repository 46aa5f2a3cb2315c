// After blnkfinance/blnk. Two failures leave the same state at the horizon, but only one of them for good.
import { db, saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders(async (id) => {
  // Tried again after 4 s, which is above the horizon.
  const settle = () => saveOrder(id).catch(() => setTimeout(settle, 4000));
  // The bug: a failure here is swallowed, and nothing is tried again.
  await db.query('select count(*) from fees').then(settle, () => {});
});
