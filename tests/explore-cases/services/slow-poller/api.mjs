// The bug: a letter is marked before it is sent, so a lost response of the UPDATE loses the letter.
import { db } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

async function send() {
  const { rows } = await db.query("update letters set state = 'sent' where state = 'due' returning id");
  for (const { id } of rows) await post('http://mail.example/send', { id });
}

setInterval(() => send().catch(console.error), 5000);
serveOrders((id) => db.query("insert into letters values ($1, 'due') on conflict do nothing", [id]));
