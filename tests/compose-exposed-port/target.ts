/** For the compose file in the working directory. */
import assert from 'node:assert';
import { compose, defineJourney, defineTarget } from 'seamproof';

export default defineTarget({ name: 'exposed', ...compose('compose.yaml'), clientRole: 'api', readyWithinMs: 10_000 });

export const call = defineJourney({
  name: 'call',
  run: async (t) => (await t.fetch('/')).text(),
  check: (_t, { result }) => assert.equal(result, 'served'),
});
