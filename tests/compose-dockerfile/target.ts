import assert from 'node:assert';
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({
  name: 'dockerfile',
  ...compose(new URL('compose.yaml', import.meta.url)),
  clientRole: 'api',
  readyWithinMs: 20_000,
});

export const ping = defineJourney({
  name: 'ping',
  run: async (t) => (await t.fetch('/', { headers: { host: 'localhost' } })).text(),
  check: (_t, { result }) => assert.equal(result, 'localhost +PONG\r\n'),
});
