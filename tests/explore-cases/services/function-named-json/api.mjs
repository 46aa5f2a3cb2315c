// The bug: a blind retry. The write looks like a call of a built-in JSON function, with which pools ping.
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((id) => {
  const create = () => db.query('select json_create_order($1)', [id]);
  return create().catch(create);
});
