import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /subscriptions'({ user, key, plan }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO subscriptions (key, owner, plan) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, plan]);
      if (rowCount === 0) return;
      await db.query('UPDATE accounts SET plan = $2 WHERE owner = $1', [user, plan]);
    });
  },
};
