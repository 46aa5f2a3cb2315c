// A correct service. A column of its audit table names the connection, of which it uses two in turns.
import { connect } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const pools = [0, 1].map(() => connect({ idleTimeoutMillis: 0 }));
let turn = 0;
serveOrders((id) => pools[turn++ % 2].query('insert into audit (id) values ($1) on conflict do nothing', [id]));
