// A correct service, after Gitea. Every request sets the same value in a seeded row, so only the first one changes it.
import { db } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const note = "with used as (update channels set health = 'good' where id = 1) insert into notes (text) values ($1)";
serveOrders((id) => db.query(note, [id]));
