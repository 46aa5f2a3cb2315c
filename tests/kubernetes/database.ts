/** A built-in client, against the database of the order service. */
import { defineTarget, kubernetes, postgres } from 'seamproof';

export default defineTarget({
  name: 'database',
  ...kubernetes({ without: ['api', 'broker', 'invoices', 'payments'] }),
  clientRole: 'db',
  client: postgres({ user: 'shop', password: 'secret', database: 'postgres' }),
});
