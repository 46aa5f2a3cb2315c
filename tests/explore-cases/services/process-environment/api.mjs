// A correct service, after Synapse and Directus. MODE names one thing that it needs at its start, and that it would
// have in a container.
import assert from 'node:assert';
import { mkdirSync } from 'node:fs';
import { db, saveOrder } from '../lib/db.mjs';
import { serveOrders } from '../lib/serve.mjs';

const needs = {
  nothing() {},
  folder: () => mkdirSync('files/media', { recursive: true }),
  async collation() {
    const { rows } = await db.query('select datcollate from pg_database where datname = current_database()');
    assert.equal(rows[0].datcollate, 'C');
  },
  // The socket of pm2. Some versions of Node.js cut a longer path without a word, so its length is tested instead.
  socket: () =>
    assert.ok(`${process.env.HOME}/.pm2/interactor.sock`.length <= 107, 'HOME is too long for a Unix socket'),
};

await needs[process.env.MODE]();
serveOrders((id) => saveOrder(id));
