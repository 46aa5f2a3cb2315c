// Races on MariaDB, MongoDB and RabbitMQ. REPAIRED=yes repairs all. Each request is POST /what/id/who.
import { createServer } from 'node:http';
import amqp from 'amqplib';
import { MongoClient } from 'mongodb';
import mysql from 'mysql2/promise';

const isRepaired = process.env.REPAIRED === 'yes';
const locked = isRepaired ? 'for update' : '';
const pool = mysql.createPool('mysql://root:secret@db/shop');
const rowsOf =
  (client) =>
  async (text, ...values) =>
    (await client.query(text, values))[0];
const sql = rowsOf(pool);
const tills = new MongoClient('mongodb://documents').db('shop').collection('tills');

async function transaction(work) {
  const client = await pool.getConnection();
  await client.beginTransaction();
  const status = await work(rowsOf(client));
  await client.commit();
  client.release();
  return status;
}

/** Checks, then acts. The repair is a unique index. */
async function insertOnce(table, column, value) {
  if ((await sql('select 1 from ?? where ?? = ?', table, column, value)).length > 0) return 409;
  return (await sql('insert ignore into ?? (??) values (?)', table, column, value)).affectedRows > 0 ? 201 : 409;
}

const routes = {
  async setup(id) {
    await sql('insert into accounts values (?, 100)', id);
    await sql("insert into doctors values (?, 'ann', true), (?, 'bob', true)", id, id);
    return 201;
  },
  signup: (id) => insertOnce('users', 'email', id),
  seat: (_id, who) =>
    transaction(async (q) => {
      if ((await q(`select seats from shows where id = 1 ${locked}`))[0].seats < 1) return 409;
      await q('update shows set seats = seats - 1 where id = 1');
      await q('insert into bookings (customer) values (?)', who);
      return 201;
    }),
  deposit: (id) =>
    transaction(async (q) => {
      const [{ balance }] = await q(`select balance from accounts where id = ? ${locked}`, id);
      await q('update accounts set balance = ? where id = ?', balance + 10, id);
      return 200;
    }),
  oncall: (id, who) =>
    transaction(async (q) => {
      if ((await q(`select 1 from doctors where ward = ? and on_call ${locked}`, id)).length < 2) return 409;
      await q('update doctors set on_call = false where ward = ? and name = ?', id, who);
      return 200;
    }),
  async tip() {
    const { total } = await tills.findOne({ _id: 'tips' });
    await tills.updateOne({ _id: 'tips' }, isRepaired ? { $inc: { total: 5 } } : { $set: { total: total + 5 } });
    return 200;
  },
  ship: (id) => (channel.sendToQueue('purchases', Buffer.from(id)) ? 202 : 503),
};

async function consume() {
  const connection = await amqp.connect('amqp://broker');
  connection.on('error', () => undefined).on('close', async () => (channel = await consume()));
  const own = await connection.createChannel();
  await own.assertQueue('purchases');
  await own.consume('purchases', async (message) => {
    await insertOnce('parcels', 'purchase', String(message.content));
    if (own === channel) own.ack(message);
  });
  return own;
}

if (isRepaired)
  await sql('alter table users add unique (email)').then(() => sql('alter table parcels add unique (purchase)'));
await tills.insertOne({ _id: 'tips', total: 100 });
let channel = await consume();
createServer(async (request, response) => {
  const [, what, id, who] = request.url.split('/');
  response.writeHead((await routes[what]?.(id, who)) ?? 200).end();
}).listen(8000);
