// Its only store is SQLite, in a file that the first customer makes. Unless FIX is on, a retried charge adds an order.
import { createServer } from 'node:http';
import { DatabaseSync } from 'node:sqlite';
import { json } from 'node:stream/consumers';

const file = `${process.env.FOLDER}/shop.dat`;
let database;

function open() {
  const opened = new DatabaseSync(file);
  const unique = process.env.FIX === 'on' ? 'unique on conflict ignore' : '';
  opened.exec(`pragma journal_mode = wal;
    create table if not exists orders (id integer primary key, cart text ${unique}, at default current_timestamp)`);
  return opened;
}

async function place(cart) {
  database ??= open();
  database.prepare('insert into orders (cart) values (?)').run(cart);
  await fetch('http://pay.example/charges', {
    method: 'POST',
    headers: { 'Idempotency-Key': cart },
    signal: AbortSignal.timeout(3000),
  });
}

createServer(async (request, response) => {
  try {
    const { id } = await json(request);
    await place(id).catch(() => place(id));
    response.writeHead(201).end();
  } catch {
    response.writeHead(503).end();
  }
}).listen(8080);
