// A correct worker. A job is due 300 ms after it is queued, so the first poll after it finds nothing.
import { transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';

const due = 'select execution from jobs where available_at < now() limit 1 for update skip locked';

async function work(client) {
  const [job] = (await client.query(due)).rows;
  if (!job) return;
  await client.query("update executions set status = 'completed' where id = $1", [job.execution]);
  await client.query('delete from jobs where execution = $1', [job.execution]);
}

await poll(() => transaction(work));
