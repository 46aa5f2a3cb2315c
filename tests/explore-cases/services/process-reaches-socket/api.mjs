// Drops and makes its table at each start, as `migrate reset` does.
import { connect, saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const db = connect({ connectionString: process.env.DATABASE_URL });
await db.query('drop table if exists orders; create table orders (id text)');
serveOrders((id) => saveOrder(id, db));
