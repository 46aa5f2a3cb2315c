// The PostgreSQL of base/compose.yaml.
import pg from 'pg';

/** `FIX=on` repairs the bug of a service that has a repair. */
export const fixed = process.env.FIX === 'on';

export function connect(options = {}) {
  const pool = new pg.Pool({ host: 'db', user: 'app', password: 'secret', database: 'app', ...options });
  // Without these listeners, a lost connection would end the process.
  return pool.on('error', () => {}).on('connect', (client) => client.on('error', () => {}));
}

export const db = connect();

export async function transaction(work, pool = db) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    // This closes the connection, which rolls back.
    client.release(true);
    throw error;
  }
}

export const saveOrder = (id, client = db) =>
  client.query('insert into orders (id) values ($1) on conflict do nothing', [id]);
