// Each node both serves orders and pays them out. One that is paused past its lease pays again.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { db, fixed, saveOrder, transaction } from '../lib/db.mjs';
import { poll } from '../lib/poll.mjs';
import { serveOrders } from '../lib/serve.mjs';

const me = randomUUID();
const pay = (tx, id) => tx.query('insert into payouts (order_id) values ($1)', [id]);
const finish = (tx, id) => tx.query("update orders set state = 'paid' where id = $1", [id]);

let term;

const modes = {
  /** An elected leader. The repair checks its token in the transaction. */
  async elected() {
    const lead = `update leader set token = token + (owner is distinct from $1)::int, owner = $1,
      until = now() + interval '2 seconds' where owner = $1 or until < now() returning token`;
    const [lease] = (await db.query(lead, [me])).rows;
    if (lease === undefined) return;
    for (const { id } of (await db.query("select id from orders where state = 'new'")).rows)
      await transaction(async (tx) => {
        const fence = 'select from leader where token = $1 for share';
        if (fixed && (await tx.query(fence, [lease.token])).rowCount === 0) return;
        await pay(tx, id);
        await finish(tx, id);
      });
  },

  /** Its writes are fenced. Without the repair, it renews any lease, so it never learns that it was replaced. */
  async renewing() {
    const until = "until = now() + interval '2 seconds'";
    const acquire = `update leader set token = token + 1, ${until} where until < now() returning token`;
    const renew = `update leader set ${until} where token ${fixed ? '=' : '>='} $1`;
    if (term === undefined) term = (await db.query(acquire)).rows[0]?.token;
    else if ((await db.query(renew, [term])).rowCount === 0) term = undefined;
    if (term === undefined) return;
    const claim = `update orders set taken_at = now()
      where state = 'new' and (taken_at is null or taken_at < now() - interval '1 second') returning id`;
    const done = "update orders set state = 'paid' where id = $1 and $2 = (select token from leader)";
    for (const { id } of (await db.query(claim)).rows) await db.query(done, [id, term]);
  },

  /** Several jobs at once, whose requests carry only a serial number. */
  async serial() {
    const claim = `update orders set taken_at = now()
      where state = 'new' and (taken_at is null or taken_at < now() - interval '2 seconds') returning number`;
    const done = `update orders set state = 'paid' where number = $1 ${fixed ? "and state = 'new'" : ''}`;
    const work = async (number) => {
      await sleep(200);
      await transaction(async (tx) => {
        if ((await tx.query(done, [number])).rowCount === 1)
          await tx.query('insert into payouts (order_number) values ($1)', [number]);
      });
    };
    for (const { number } of (await db.query(claim)).rows) work(number).catch((error) => console.log(error.message));
  },

  /** Correct, and no job is ever taken over. */
  locked: () =>
    transaction(async (tx) => {
      for (const { id } of (await tx.query("select id from orders where state = 'new' for update skip locked")).rows) {
        await pay(tx, id);
        await finish(tx, id);
      }
    }),
};

serveOrders((id) => saveOrder(id));
poll(modes[process.env.MODE]);
