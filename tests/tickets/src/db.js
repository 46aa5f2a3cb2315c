import pg from 'pg';

export const pool = new pg.Pool({
  connectionString: process.env.DATABASE_URL,
  connectionTimeoutMillis: 1000,
  query_timeout: 1000,
  statement_timeout: 1000,
  // A client that vanishes in a transaction must not keep its lock on an event's seats.
  idle_in_transaction_session_timeout: 1000,
});

// Without listeners, a broken connection would end the process, whether it is idle or in use.
pool.on('error', () => {});
pool.on('connect', (client) => client.on('error', (error) => console.warn(`database: ${error.message}`)));

export async function transaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    client.release();
    return result;
  } catch (error) {
    // After a time-out, the state of the connection is unknown. Closing it rolls back in every case.
    client.release(true);
    throw error;
  }
}
