import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /addresses'({ user, key, city }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO addresses (key, owner, city) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, city]);
      if (rowCount === 0) return;
      await db.query('UPDATE accounts SET city = $2 WHERE owner = $1', [user, city]);
    });
  },
};
