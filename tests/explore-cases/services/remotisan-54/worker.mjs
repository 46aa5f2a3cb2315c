// After PayMeService/remotisan#54. A job looks its new row up on a streaming replica.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, fixed, transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';

const replica = connect({ host: 'replica', connectionTimeoutMillis: 2000 });
const find = async (client, id) => (await client.query('select command from executions where id = $1', [id])).rows[0];

async function work(primary) {
  const [job] = (await primary.query('select execution from jobs limit 1 for update skip locked')).rows;
  if (!job) return;
  // The job's process starts.
  await sleep(200);
  // The bug: a replica that lags doesn't have the row yet, and the job is given up.
  const execution = (await find(replica, job.execution)) ?? (fixed && (await find(primary, job.execution)));
  if (execution) await primary.query("update executions set status = 'completed' where id = $1", [job.execution]);
  else console.log('no such execution:', job.execution);
  await primary.query('delete from jobs where execution = $1', [job.execution]);
}

await poll(() => transaction(work));
