import { fileURLToPath } from 'node:url';
import { defineTarget } from 'seamproof';
import { commandsOf, settingsOf } from './broker.ts';

const ports = { port: 9092, advertisedPort: 9092, controllerPort: 9093, internalPort: 9094 };
const fileIn = (dataDirectory: string): string => `${dataDirectory}/server.properties`;

export const brokerWith = (service: string) =>
  defineTarget({
    name: 'kafka-pair',
    nodes: { broker: 1, api: 1 },
    clientRole: 'api',
    ports: { broker: { port: ports.port, protocol: 'kafka' }, api: { port: 8080 } },
    options: {
      mode: {
        default: 'careful',
        values: ['careless', 'careful'],
        description: 'How the consumer treats a redelivery',
      },
    },
    readyWithinMs: 120_000,
    prepare: ({ role, name }, { host, dataDirectory, hostOf }) => {
      if (role !== 'broker') return undefined;
      const file = fileIn(dataDirectory);
      const settings = settingsOf({ ...ports, host, name: hostOf(name), dataDirectory }).join('\n');
      const script = 'printf "%s\\n" "$2" > "$1"; shift 2; exec "$@"';
      return { argv: ['sh', '-euc', script, 'sh', file, settings, ...commandsOf(file).format] };
    },
    start: ({ role }, { dataDirectory, hostOf, nodeExecutable }, { targetOptions }) =>
      role === 'broker'
        ? { argv: commandsOf(fileIn(dataDirectory)).start }
        : {
            argv: [nodeExecutable, fileURLToPath(new URL(service, import.meta.url))],
            env: { BROKER: `${hostOf('broker-1')}:${ports.port}`, MODE: String(targetOptions['mode']) },
          },
  });

export default brokerWith('service.mjs');
