// The bug: a job that was claimed is never taken up again, so a failure after the claim loses its mail for good.
import { db } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { post } from '../lib/post.mjs';
import { serveOrders } from '../lib/serve.mjs';

serveOrders((guest) => db.query('insert into jobs (guest) values ($1)', [guest]));

await poll(async () => {
  const { rows } = await db.query("update jobs set state = 'running' where state = 'new' returning id, guest");
  for (const { id, guest } of rows) {
    await post('http://mail.example/send', { guest });
    await db.query("update jobs set state = 'done' where id = $1", [id]);
  }
});
