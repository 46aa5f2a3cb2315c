// The services of compose.yaml. The store prints each connection that it gets, so that a test can count them.
import assert from 'node:assert';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { text } from 'node:stream/consumers';

const storePort = 7345;

/** With a new connection each time. */
function call(host, method, path, body) {
  return new Promise((resolve, reject) => {
    request({ host, port: storePort, method, path, agent: false, timeout: 2000 }, (response) =>
      text(response).then((answer) => resolve([response.statusCode, answer]), reject),
    )
      .on('timeout', () => reject(new Error('timed out')))
      .on('error', reject)
      .end(body);
  });
}

function serve(port, respond) {
  return createServer((incoming, response) =>
    text(incoming)
      .then((body) => respond(incoming, body))
      .catch((error) => [500, JSON.stringify({ error: error.message })])
      .then(([status, body]) => response.writeHead(status, { 'content-type': 'application/json' }).end(body)),
  ).listen(port);
}

const roles = {
  store() {
    for (const folder of ['/kept', '/bound']) writeFileSync(`${folder}/data`, 'of the run');
    serve(storePort, ({ method, url }, body) => {
      if (url === '/migrations') appendFileSync('/kept/migrated', '.');
      else if (!existsSync('/kept/migrated')) return [500, '{}'];
      else if (method === 'POST') appendFileSync('/kept/set', `${body}\n`);
      const lines = existsSync('/kept/set') ? readFileSync('/kept/set', 'utf8').trim().split('\n') : [];
      return [200, method === 'POST' ? '{}' : `[${lines.join(',')}]`];
    })
      .on('connection', ({ remoteAddress }) => console.log(`connection from ${remoteAddress}`))
      .on('listening', () => writeFileSync('/tmp/listens', ''));
  },
  async migrate() {
    await call('store', 'POST', '/migrations');
    console.log('migrated');
  },
  api() {
    serve(8080, ({ method, url }, body) =>
      url === '/'
        ? [200, '{}']
        : call(process.env.STORE, method, url, body).catch((error) => {
            // It relies on its restart policy.
            if (error.code === 'ECONNREFUSED') setImmediate(() => assert.fail(error));
            throw error;
          }),
    );
  },
};

process.on('SIGTERM', () => process.exit());
await roles[process.argv[2]]();
