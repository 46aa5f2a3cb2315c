// A correct service. It counts its visits in a sequence, which no restore sets back, so the test can follow the run.
import { connect } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

const db = connect({ user: 'postgres', database: 'postgres' });

serve({
  'POST /book/:id': async (_, customer) => {
    await db.query("select nextval('visits') from seats");
    const { rowCount } = await db.query("update seats set owner = $1 where id = 'A1' and owner is null", [customer]);
    return [rowCount === 1 ? 201 : 409];
  },
});
