// A correct service, after Parse Server. It keeps a header of the request with the row. MODE names the header.
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const insert = 'insert into messages values ($1, $2) on conflict do nothing';
serveOrders((id, { headers }) => db.query(insert, [id, headers[process.env.MODE]]));
