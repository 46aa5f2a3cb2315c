// Its clean-up has no `catch`, so one error of the database is an unhandled rejection, which ends the process.
import { db, fixed, saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((id) => saveOrder(id));

const cleanUp = () => db.query('delete from sessions where expires_at < now()');
setInterval(fixed ? () => cleanUp().catch(console.error) : cleanUp, 1000);
