// A correct service that reaches PostgreSQL through PgBouncer, which listens on port 5432 too.
import { connect, transaction } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const pool = connect({ host: 'pool', user: 'postgres', database: 'postgres' });
const insert = 'insert into orders (ref) values ($1) on conflict do nothing';

serveOrders((id) => {
  const place = () => transaction((client) => client.query(insert, [id]), pool);
  return place().catch(place);
});
