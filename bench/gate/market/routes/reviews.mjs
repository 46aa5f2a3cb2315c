import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /reviews'({ user, key, stars }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO reviews (key, owner, stars) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, stars]);
      if (rowCount === 0) return;
      await db.query('UPDATE accounts SET points = points + 5 WHERE owner = $1', [user]);
    });
  },
};
