// Gives out ids, as the workload unique-ids expects, and does on its machine what a test asks for: /do/<verb>?path=…
// `peer=1` passes that on to the other service.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFile, mkdir, readFile, rm } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import { text } from 'node:stream/consumers';

const verbs = {
  connect: (path) => text(net.connect(path)),
  listen: (path) => once(net.createServer((socket) => socket.end('node')).listen(path), 'listening'),
  read: (path) => readFile(path, 'utf8'),
  append: (path) => appendFile(path, '+test'),
  remove: (path) => rm(path),
  renew: (path) => rm(path, { recursive: true }).then(() => mkdir(path)),
  pid: async () => String(process.pid),
  exit: async () => void setImmediate(() => process.exit(1)),
};

async function answer({ pathname, searchParams }) {
  const verb = verbs[pathname.replace('/do/', '')];
  if (verb === undefined) return JSON.stringify({ id: randomUUID() });
  if (searchParams.has('peer')) {
    searchParams.delete('peer');
    return fetch(`http://peer:3000${pathname}?${searchParams}`)
      .then((response) => response.text())
      .catch(() => 'down');
  }
  return verb(searchParams.get('path')).then(
    (result) => (typeof result === 'string' ? result : 'done'),
    (error) => error.code,
  );
}

http.createServer(async ({ url }, response) => response.end(await answer(new URL(url, 'http://self')))).listen(3000);
