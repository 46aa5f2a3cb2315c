/** nats.js and nats-py against a NATS server, through a proxy, and whole runs against it. */
import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { describe } from 'vitest';
import { nats } from '../../../proxy/protocols/nats/index.ts';
import { hasProgram, lacking } from '../../test-support/needs.ts';
import { itReadsRealClients } from '../brokers/clients.ts';
import { itTellsConsumersApart } from '../brokers/pair.ts';
import { natsProgram, startNats } from './server.ts';

const hasServer = hasProgram(natsProgram, 'nats-server');

const hasNatsPy = (): boolean =>
  spawnSync('python3', ['-c', 'import nats.js']).status === 0 ||
  lacking('tests with nats-py', 'python3 -m pip install nats-py');

describe.skipIf(!hasServer || !hasNatsPy())('with NATS', () => {
  itReadsRealClients({
    protocol: nats,
    start: startNats,
    clients: [
      [process.execPath, path.join(import.meta.dirname, 'client.mjs')],
      ['python3', path.join(import.meta.dirname, 'client.py')],
    ],
    tour: { seen: ['a', 'b', 'c', 'c', 'c'], applied: (stream) => [`publish ${stream}.:id.paid`, `ack ${stream}`] },
  });
});

describe.skipIf(!hasServer)('with JetStream', () =>
  itTellsConsumersApart(new URL('target.ts', import.meta.url), [
    'publish elements',
    'deliver elements',
    'ack ELEMENTS',
  ]),
);
