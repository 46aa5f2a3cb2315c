import { saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((id) => saveOrder(id));
