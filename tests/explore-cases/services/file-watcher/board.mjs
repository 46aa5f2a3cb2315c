// No journey calls this service. The bug: nothing handles the error of a closed connection, so the program ends.
import { connect } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

await connect({ idleTimeoutMillis: 0 }).removeAllListeners('error').query('select count(*) from orders');
serve({});
