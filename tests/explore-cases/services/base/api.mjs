// A correct service: one idempotent write. The files of every other service are laid over those of this folder.
import { saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((id) => saveOrder(id));
