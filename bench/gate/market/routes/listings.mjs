import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /listings'({ user, key, item }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO listings (key, owner, item) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, item]);
      if (rowCount === 0) return;
      await db.query('UPDATE wallets SET balance = balance - 10 WHERE owner = $1', [user]);
    });
  },
};
