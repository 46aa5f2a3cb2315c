/** Job queues of Node.js, whose bookkeeping and idle polls are no effects. */
import { describe, it } from 'vitest';
import { hasOwnNetworksAnd } from '../test-support/own-networks.ts';
import { explore, patient } from './support/project.ts';
import { expectVerdict } from './support/verdicts.ts';

const command = './journey.sh';

describe.runIf(hasOwnNetworksAnd('psql', 'redis-server', 'curl'))('a correct application', patient, () => {
  it.each([
    ['bullmq', '6s'],
    ['pg-boss', '7s'],
  ])('of %s is valid as a whole, with no accept file', async (service, horizon) => {
    expectVerdict(await explore(service, { horizon, command }), 'valid');
  });
});
