// After node-cron/node-cron#93. Both replicas poll for reminders on the same timer, without a claim.
import cron from 'node-cron';
import nodemailer from 'nodemailer';
import { db, fixed, transaction } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

// If a race held a mail until the next tick, it would time out, and even the repair would send it again.
const mailer = nodemailer.createTransport({ host: 'smtp.example', port: 25, ignoreTLS: true, socketTimeout: 2000 });

// With MODE=window, a replica takes what has become due since its last tick, so each mail is always sent twice.
const byWindow = process.env.MODE === 'window';
let until = new Date();

function nextWindow() {
  const since = until;
  until = new Date(Date.now() - 500);
  return [since, until];
}

async function remind(client, lock) {
  const { rows } = await (byWindow
    ? client.query('select id, address from reminders where due >= $1 and due < $2', nextWindow())
    : client.query(`select id, address from reminders where not sent ${lock}`));
  for (const { id, address } of rows) {
    await mailer.sendMail({
      from: 'desk@app.example',
      to: address,
      subject: 'Your appointment',
      text: 'It is tomorrow.',
    });
    if (!byWindow) await client.query('update reminders set sent = true where id = $1', [id]);
  }
}

// The bug: every replica has this timer, and nothing keeps them apart. (Every two seconds stands for every day.)
let busy = false;
cron.schedule('*/2 * * * * *', async () => {
  if (busy) return;
  busy = true;
  await (fixed ? transaction((client) => remind(client, 'for update skip locked')) : remind(db, '')).catch((error) =>
    console.log(error.message),
  );
  busy = false;
});

serve({
  'POST /appointments': async ({ id, address }) => {
    await db.query('insert into reminders values ($1, $2) on conflict do nothing', [id, address]);
    return [201];
  },
});
