import pg from 'pg';

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
// A query's own promise reports these.
pool.on('error', () => undefined).on('connect', (client) => client.on('error', () => undefined));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('BEGIN');
    const result = await work(client);
    await client.query('COMMIT');
    client.release();
    return result;
  } catch (error) {
    client.release(true);
    throw error;
  }
}
