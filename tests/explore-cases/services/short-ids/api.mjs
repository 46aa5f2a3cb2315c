// A correct service whose ids are 10 random letters and digits, like those of Parse Server. Now and then, one looks
// like words: RxpzQkpOfv. With MODE=key, the id is a key of a JSON column; with hook, also of an outside call; with
// path, the customer uses it in a path.
import { randomInt } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { db } from '../lib/db.mjs';

const alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789';
const { MODE } = process.env;
let made = 0;

function newId() {
  // Not left to chance: those that look like words begin after the learning.
  const shape = ++made <= 8 ? /\d/ : /^([A-Z][a-z]+)+$/;
  for (;;) {
    const id = Array.from({ length: 10 }, () => alphabet[randomInt(62)]).join('');
    if (shape.test(id)) return id;
  }
}

createServer(async (request, response) => {
  try {
    if (request.method === 'GET') return response.end();
    const { name } = await json(request);
    const id = newId();
    const acl = MODE === 'path' ? {} : { [id]: { read: true } };
    await db.query('insert into users values ($1, $2) on conflict do nothing', [name, acl]);
    if (MODE === 'hook')
      await fetch('http://crm.example/saved', {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ name, acl }),
      });
    response.writeHead(201).end(MODE === 'path' ? id : 'me');
  } catch {
    response.writeHead(503).end();
  }
}).listen(8080);
