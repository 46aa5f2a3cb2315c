import { transaction } from '../db.mjs';

export const routes = {
  async 'POST /accounts'({ user, key, name }) {
    await transaction(async (db) => {
      const insert = 'INSERT INTO accounts (key, owner, name) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING';
      const { rowCount } = await db.query(insert, [key, user, name]);
      if (rowCount === 0) return;
      await db.query('INSERT INTO wallets (owner) VALUES ($1)', [user]);
    });
  },
};
