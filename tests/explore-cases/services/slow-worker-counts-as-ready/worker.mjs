// It has no port, and is as slow to start as a big framework. The bug: it sends a mail again if the response is lost.
import { setTimeout as sleep } from 'node:timers/promises';
import { db } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { post } from '../lib/post.mjs';

await sleep(60_000);
await poll(async () => {
  const { rows } = await db.query('select * from jobs where not done');
  for (const { id, guest } of rows) {
    await post('http://mail.example/send', { guest });
    await db.query('update jobs set done = true where id = $1', [id]);
  }
});
