import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((guest) => db.query('insert into jobs (guest) values ($1)', [guest]));
