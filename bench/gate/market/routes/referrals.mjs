import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /referrals'({ user, key, friend }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO referrals (key, owner, friend) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, friend]);
      if (rowCount === 0) return;
      await db.query('UPDATE accounts SET points = points + 20 WHERE owner = $1', [user]);
    });
  },
};
