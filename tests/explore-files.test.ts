/** A service that keeps uploads in files. `explore-files.deep.test.ts` has its repair, and both in a container. */
import { it } from 'vitest';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { expectLostFile } from './uploads/expect-files.ts';

it.runIf(hasOwnNetworksAnd())('an upload is lost if the service answers before it writes the file', () =>
  expectLostFile('api/DATA_DIR', {}),
);
