// It answers before it writes, and has no handler for SIGTERM. As PID 1 of a container it ignores that signal, and
// works on for the grace period.
import { saveOrder } from '../lib/db.mjs';
import { serve } from '../lib/serve.mjs';

serve({
  'POST /orders': ({ id }) => {
    setTimeout(() => saveOrder(id).catch(console.error), 50);
    return [202];
  },
});
