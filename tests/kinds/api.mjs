// Mistakes that no single failure shows. FIX=on repairs them.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import mysql from 'mysql2/promise';
import pg from 'pg';

const isFixed = process.env.FIX === 'on';
const pool = new pg.Pool({ connectionString: 'postgres://app:secret@db/app' }).on('error', () => undefined);
const [redis, replica] = ['redis', 'replica'].map((host) => new Redis(6379, host).on('error', () => undefined));
const [ledger, ledgerReplica] = ['ledger', 'ledger-replica'].map((host) =>
  mysql.createPool({ host, user: 'root', password: 'secret', database: 'app' }),
);
const offices = new pg.Pool({ ...pool.options, max: 3, connectionTimeoutMillis: 300 }).on('error', () => undefined);

async function inTransaction(work) {
  const db = await pool.connect();
  try {
    await db.query('begin');
    await work(db);
    await db.query('commit');
  } finally {
    db.release(true);
  }
}

const edit = (column) => (id) =>
  inTransaction(async (db) => {
    const { rows } = await db.query(`select * from documents where id = $1 ${isFixed ? 'for update' : ''}`, [id]);
    const { title, body } = { ...rows[0], [column]: 'edited' };
    await db.query('update documents set title = $2, body = $3 where id = $1', [id, title, body]);
  });

const routes = {
  '/invoices': (id) =>
    inTransaction(async (db) => {
      if (isFixed) await db.query('select pg_advisory_xact_lock(1)');
      const { rows } = await db.query('select coalesce(max(number), 0) + 1 as next from invoices');
      await db.query('insert into invoices values ($1, $2) on conflict do nothing', [id, rows[0].next]);
    }),
  '/documents': (id) =>
    pool.query("insert into documents values ($1, 'untitled', 'empty') on conflict do nothing", [id]),
  '/title': edit('title'),
  '/body': edit('body'),
  async '/runs'(id) {
    await redis.set(`run:${id}`, 'waiting');
    // Long enough for a replica that doesn't lag.
    await sleep(100);
    if ((await replica.get(`run:${id}`)) !== null || isFixed) await redis.set(`run:${id}`, 'done');
  },
  async '/transfers'(id) {
    await ledger.query("insert ignore into transfers values (?, 'waiting')", [id]);
    await sleep(300);
    const [found] = await ledgerReplica.query('select id from transfers where id = ?', [id]);
    if (found.length > 0 || isFixed) await ledger.query("update transfers set state = 'done' where id = ?", [id]);
  },
  async '/readings'(id) {
    const db = await offices.connect();
    await db.query('select count(*) from offices').catch((error) => {
      if (isFixed) db.release();
      throw error;
    });
    db.release();
    await pool.query('insert into readings values ($1) on conflict do nothing', [id]);
  },
  '/subscriptions': (id) => fetch(`http://pay.example/subscriptions?id=${id}`, { method: 'POST' }),
  '/webhook': (id, status) =>
    pool.query(
      `insert into subscriptions values ($1, $2) on conflict (id) do update set status = $2
       ${isFixed ? "where subscriptions.status <> 'active'" : ''}`,
      [id, status],
    ),
};

createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://api');
  const status = await routes[pathname](searchParams.get('id'), searchParams.get('status')).then(
    () => 200,
    () => 500,
  );
  response.writeHead(status).end();
}).listen(8080);
