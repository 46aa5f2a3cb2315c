import pg from 'pg';

export const db = new pg.Pool({ connectionString: 'postgres://postgres:secret@db' });
// Without these listeners, a broken connection would end the process.
db.on('error', console.error).on('connect', (client) => client.on('error', console.error));

export async function inTransaction(work) {
  const client = await db.connect();
  try {
    await client.query('begin');
    await work(client);
    await client.query('commit');
    client.release();
  } catch (error) {
    // This closes the connection, so the server rolls back.
    client.release(error);
    throw error;
  }
}
