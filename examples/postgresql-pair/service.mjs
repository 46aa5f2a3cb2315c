// A small HTTP service in front of the two databases: it writes to the primary, and reads where it is told to.
import { createServer } from 'node:http';
import pg from 'pg';

const { HOST, PORT, PRIMARY, READ_FROM, HISTORY } = process.env;
const connect = (host) => {
  const pool = new pg.Pool({ host, user: 'postgres', max: 20, connectionTimeoutMillis: 2000, query_timeout: 5000 });
  // An idle connection can die at any time. Without a listener that would end this process.
  pool.on('error', () => undefined);
  return pool;
};
const primary = connect(PRIMARY);
const reader = READ_FROM === PRIMARY ? primary : connect(READ_FROM);

const operations = {
  GET: async (key) => {
    const { rows } = await reader.query('select value from registers where key = $1', [key]);
    return rows[0]?.value ?? null;
  },
  PUT: async (key, value) => {
    // About one page of the disk for each.
    if (HISTORY === 'true')
      await primary.query(
        "insert into history select $1, string_agg(md5(random()::text), '') from generate_series(1, 200)",
        [key],
      );
    await primary.query('insert into registers values ($1, $2) on conflict (key) do update set value = $2', [
      key,
      value,
    ]);
    return value;
  },
};

createServer(async (request, response) => {
  const answer = (status, body) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  try {
    let body = '';
    for await (const part of request) body += part;
    if (request.url === '/ready')
      await primary.query(`
        create table if not exists registers (key text primary key, value int);
        create table if not exists history (key text, detail text)`);
    else
      return answer(200, {
        value: await operations[request.method](request.url.slice(1), body === '' ? undefined : JSON.parse(body).value),
      });
    answer(200, {});
  } catch (error) {
    answer(500, { error: error.message });
  }
}).listen(PORT, HOST);
