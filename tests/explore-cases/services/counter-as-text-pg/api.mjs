// The bug: a blind retry debits twice. MODE names the table.
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const debit = () => db.query(`update "${process.env.MODE}" set balance = balance - '10' where id = 1`);
serveOrders(() => debit().catch(debit));
