import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /refunds'({ user, key, amount }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO refunds (key, owner, amount) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, amount]);
      if (rowCount === 0) return;
      await db.query('UPDATE wallets SET balance = balance + $2 WHERE owner = $1', [user, amount]);
    });
  },
};
