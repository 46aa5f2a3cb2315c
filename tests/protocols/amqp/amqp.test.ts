/** Whole runs against RabbitMQ. */
import { describe } from 'vitest';
import { hasProgram } from '../../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../../test-support/own-networks.ts';
import { itTellsConsumersApart } from '../brokers/pair.ts';

describe.skipIf(!hasProgram('rabbitmq-server') || !hasOwnNetworksAnd())('with RabbitMQ', () =>
  itTellsConsumersApart(new URL('target.ts', import.meta.url), [
    'publish elements',
    'deliver elements',
    'ack elements',
  ]),
);
