import { it } from 'vitest';
import { hasCompose } from './test-support/engine.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { expectLostFile, expectValidRepair } from './uploads/expect-files.ts';

it.runIf(hasCompose())('an upload is lost from the volume of a container', () =>
  expectLostFile('api/data', { driver: 'docker' }),
);

it.runIf(hasCompose())('its repair is valid in a container', () => expectValidRepair('api/data', { driver: 'docker' }));

it.runIf(hasOwnNetworksAnd())('its repair holds in all trials as a process', () =>
  expectValidRepair('api/DATA_DIR', {}),
);
