import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /orders'({ user, key, item, amount }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO orders (key, owner, item, amount) VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, item, amount]);
      if (rowCount === 0) return;
      await db.query('UPDATE wallets SET balance = balance - $2 WHERE owner = $1', [user, amount]);
    });
  },
};
