// Opens three issues in Gitea. For the second, a relay drops one reply of Redis. reproduce.sh provides the database.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const [folder] = process.argv.slice(2);
const { PORT, PGHOST, PGPORT, PGUSER, PGDATABASE } = process.env;
const children = [];
process.on('exit', () => {
  for (const child of children) child.kill('SIGKILL');
});
function start(program, ...args) {
  children.push(spawn(program, args, { cwd: folder, stdio: 'inherit' }));
  return children.at(-1);
}
async function listen(server) {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${server.address().port}`;
}

start('redis-server', '--port', '0', '--unixsocket', 'redis.sock', '--save', '', '--logfile', 'redis.log');
let dropsNext = false;
const relay = await listen(
  net.createServer((gitea) => {
    const redis = net.connect(`${folder}/redis.sock`);
    let drops = false;
    gitea.on('data', (request) => {
      if (dropsNext && /sadd\r\n.*\r\nwebhook_sender/i.test(request)) [drops, dropsNext] = [true, false];
      redis.write(request);
    });
    redis.on('data', (reply) => (drops ? gitea.destroy() : gitea.write(reply)));
    gitea.on('error', () => {}).on('close', () => redis.destroy());
    redis.on('error', () => {}).on('close', () => gitea.destroy());
  }),
);
const delivered = [];
const receiver = await listen(
  http.createServer(async (request, response) => {
    delivered.push(JSON.parse(Buffer.concat(await request.toArray())).issue.title);
    response.end();
  }),
);

writeFileSync(
  `${folder}/app.ini`,
  `[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${PORT}
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = postgres
HOST = ${PGHOST}:${PGPORT}
NAME = ${PGDATABASE}
USER = ${PGUSER}
[queue]
TYPE = redis
CONN_STR = redis://${relay}/0
[security]
INSTALL_LOCK = true
[webhook]
ALLOWED_HOST_LIST = loopback
[cron.update_checker]
ENABLED = false
[log]
LEVEL = Warn
`,
);
const where = ['--work-path', folder, '--config', `${folder}/app.ini`];
const api = `http://127.0.0.1:${PORT}/api/v1`;
async function startGitea() {
  const gitea = start('gitea', 'web', ...where);
  while (!(await fetch(`${api}/version`).catch(() => {}))?.ok) {
    if (gitea.exitCode !== null) throw new Error('Gitea did not start.');
    await sleep(200);
  }
  return gitea;
}
async function post(path, body) {
  const headers = { authorization: `Basic ${btoa('ann:test-only-1')}`, 'content-type': 'application/json' };
  const response = await fetch(api + path, { method: 'POST', headers, body: JSON.stringify(body) });
  if (response.status !== 201) throw new Error(`${path}: ${response.status} ${await response.text()}`);
}

const gitea = await startGitea();
const user = '--username ann --password test-only-1 --email ann@git.example --must-change-password=false';
execFileSync('gitea', ['admin', 'user', 'create', ...user.split(' '), ...where]);
await post('/user/repos', { name: 'app' });
const config = { url: `http://${receiver}/`, content_type: 'json' };
await post('/repos/ann/app/hooks', { type: 'gitea', active: true, events: ['issues'], config });
for (const title of ['first', 'second', 'third']) {
  dropsNext = title === 'second';
  await post('/repos/ann/app/issues', { title });
}
await sleep(10_000);
console.log(`webhooks delivered: ${delivered.join(', ')}`);

gitea.kill();
await once(gitea, 'exit');
await startGitea();
await sleep(10_000);
console.log(`after a restart: ${delivered.join(', ')}`);
process.exit();
