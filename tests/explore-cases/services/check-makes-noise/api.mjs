// Like Directus, it logs each request to a store, after the response. So it also logs those of the journey's check.
// The bug: the cache is not dropped if the response to the INSERT is lost.
import { createServer } from 'node:http';
import { db, fixed } from '../lib/db.mjs';

const cache = new Map();
createServer(async ({ method, url }, response) => {
  try {
    setTimeout(() => db.query('insert into access_log values ($1)', [method]).catch(() => {}), 100);
    if (method === 'POST') {
      await db.query('insert into paid values ($1) on conflict do nothing', [url.slice(1)]);
      cache.delete(url);
    } else if (!cache.has(url))
      cache.set(url, (await db.query('select from paid where name = $1', [url.slice(1)])).rowCount);
    response.end(String(cache.get(url)));
  } catch {
    if (fixed) cache.delete(url);
    response.writeHead(503).end();
  }
}).listen(8080);
