import { db } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

serve({
  'POST /parcels/:id': (_, id) =>
    db.query('insert into parcels values ($1) on conflict do nothing', [id]).then(() => [200]),
});
