import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /donations'({ user, key, amount }) {
    await transaction(async (db) => {
      const earlier = await db.query('SELECT 1 FROM donations WHERE key = $1', [key]);
      if (earlier.rowCount > 0) return;
      const insert = 'INSERT INTO donations (key, owner, amount) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, amount]);
      if (rowCount === 0) return;
      await db.query('UPDATE wallets SET balance = balance - $2 WHERE owner = $1', [user, amount]);
    });
  },
};
