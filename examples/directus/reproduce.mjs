// Changes an item twice. The second time, a relay drops the response to the COMMIT. reproduce.sh provides the database.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [folder] = process.argv.slice(2);
const { PORT, REDIS_PORT, PGHOST, PGPORT, PGUSER, PGDATABASE } = process.env;
const children = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});
function start(program, args, options) {
  children.push(spawn(program, args, { stdio: ['ignore', 'ignore', 'inherit'], ...options }));
  return children.at(-1);
}

let dropsNext = false;
const relay = net.createServer((directus) => {
  const database = net.connect(Number(PGPORT), PGHOST);
  let [hasUpdate, drops] = [false, false];
  directus.on('data', (request) => {
    hasUpdate ||= dropsNext && request.includes('update "orders"');
    if (hasUpdate && request.includes('COMMIT')) [drops, dropsNext] = [true, false];
    database.write(request);
  });
  database.on('data', (response) => (drops ? directus.destroy() : directus.write(response)));
  directus.on('error', () => {}).on('close', () => database.destroy());
  database.on('error', () => {}).on('close', () => directus.destroy());
});
await once(relay.listen(0, '127.0.0.1'), 'listening');

const url = `http://127.0.0.1:${PORT}`;
const env = {
  PATH: process.env.PATH,
  HOME: folder,
  HOST: '127.0.0.1',
  PORT,
  SECRET: 'test-only-test-only-test-only-test-only',
  DB_CLIENT: 'pg',
  DB_CONNECTION_STRING: `postgres://${PGUSER}@127.0.0.1:${relay.address().port}/${PGDATABASE}`,
  CACHE_ENABLED: 'true',
  CACHE_AUTO_PURGE: 'true',
  CACHE_STORE: 'redis',
  REDIS: `redis://127.0.0.1:${REDIS_PORT}`,
  ADMIN_EMAIL: 'admin@example.com', // Directus refuses an address that ends in .example.
  ADMIN_PASSWORD: 'test-only',
  ADMIN_TOKEN: 'admin-token',
  TELEMETRY: 'false',
  // Directus reports in spite of the line above, so it reports to itself.
  TELEMETRY_URL: url,
  COMPLIANCE_URL: url,
};
start('redis-server', ['--bind', '127.0.0.1', '--port', REDIS_PORT, '--save', ''], { cwd: folder });
const directus = (command) =>
  start(process.execPath, ['node_modules/@directus/api/dist/cli/run.js', command], { cwd: 'installed', env });
await once(directus('bootstrap'), 'exit');
const server = directus('start');
while (!(await fetch(`${url}/server/ping`).catch(() => {}))?.ok) {
  if (server.exitCode !== null) throw new Error('Directus did not start.');
  await sleep(200);
}

const headers = { authorization: 'Bearer admin-token', 'content-type': 'application/json' };
const call = (method, path, body) => fetch(url + path, { method, headers, body: JSON.stringify(body) });
async function show(when) {
  const { data } = await (await call('GET', '/items/orders/1')).json();
  const stored = execFileSync('psql', ['-Atc', 'select status from orders'], { encoding: 'utf8' }).trim();
  console.log(`${when}: the API shows ${data.status}, the database has ${stored}`);
}
const fields = [
  { field: 'id', type: 'integer', schema: { is_primary_key: true, has_auto_increment: true } },
  { field: 'status', type: 'string' },
];
await call('POST', '/collections', { collection: 'orders', schema: {}, meta: {}, fields });
await call('POST', '/items/orders', { status: 'new' });
await show('created');
for (const status of ['confirmed', 'paid']) {
  dropsNext = status === 'paid';
  await show(`PATCH gets ${(await call('PATCH', '/items/orders/1', { status })).status}`);
}
await sleep(30_000);
await show('30 s later');
process.exit();
