// Stores an execution, and queues its job in the same transaction.
import { transaction } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

serve({
  'POST /executions': async ({ id, command }) => {
    await transaction(async (client) => {
      const { rowCount } = await client.query('insert into executions values ($1, $2) on conflict do nothing', [
        id,
        command,
      ]);
      if (rowCount) await client.query('insert into jobs values ($1)', [id]);
    });
    return [202];
  },
});
