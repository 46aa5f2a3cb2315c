// The compose file has one worker. In some modes it is meant to run twice, and in others it is not.
import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { db, fixed, transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';

const rowsOf = async (text, values) => (await db.query(text, values)).rows;
const me = randomUUID();
let hasLed = false;

const payOnce = (id, isChecked = true) =>
  transaction(async (tx) => {
    const finish = `update orders set state = 'paid' where id = $1 ${isChecked ? "and state <> 'paid'" : ''}`;
    if ((await tx.query(finish, [id])).rowCount === 1)
      await tx.query('insert into payouts (order_id) values ($1)', [id]);
  });

const modes = {
  /** It signs its claim with its host name. Without the repair, it pays although its lease has ended. */
  async leased() {
    const claim = `update orders set taken_at = now(), owner = $1
      where id = $2 and (taken_at is null or taken_at < now() - interval '1 hour')`;
    for (const { id } of await rowsOf("select id from orders where state = 'new'"))
      if ((await db.query(claim, [hostname(), id])).rowCount === 1) await payOnce(id, fixed);
  },

  /** Correct for one node. Its first write looks like a claim, but keeps no other node away. */
  async stepwise() {
    for (const { id } of await rowsOf("select id from orders where state <> 'paid'")) {
      await db.query("update orders set state = 'paying', taken_at = now() where id = $1 and state = 'new'", [id]);
      await payOnce(id, false);
    }
  },

  /** Correct for one node, and a second one ends at once. */
  exclusive: () => modes.leased(),

  /** Only its next start would free a job. */
  async unreaped() {
    const claim = "update orders set state = 'paying' where state = 'new' returning id";
    for (const { id } of await rowsOf(claim)) await payOnce(id, false);
  },

  /** Its writes are harmless when they come twice. Without the repair, it leads for ever once it has led. */
  async elected() {
    const lead = "update leader set owner = $1, until = now() + interval '2 seconds' where owner = $1 or until < now()";
    hasLed = (await db.query(lead, [me])).rowCount === 1 || (hasLed && !fixed);
    if (!hasLed) return;
    for (const { id } of await rowsOf("select id from orders where state = 'new'"))
      await db.query("update orders set state = 'paid' where id = $1", [id]);
  },
};

if (process.env.MODE === 'exclusive') {
  const { rows } = await (await db.connect()).query('select pg_try_advisory_lock(1) as is_only');
  if (!rows[0].is_only) process.exit(1);
}
poll(modes[process.env.MODE]);
