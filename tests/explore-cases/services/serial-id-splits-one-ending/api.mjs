// If the mail can't be sent, the invite's serial number is parked for a person, in a table that only failures write.
import { db } from '../lib/db.mjs';
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders(async (guest) => {
  const { rows } = await db.query('insert into invites (guest) values ($1) returning id', [guest]);
  await post('http://mail.example/send', { guest }).catch(() =>
    db.query('insert into parked values ($1)', [rows[0].id]),
  );
});
