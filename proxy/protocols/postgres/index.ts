import { messageProtocol } from '../../messages/index.ts';
import { PostgresReader } from './reader.ts';
import { recognise } from './recognise.ts';
import { upgrade } from './upgrade.ts';

export const postgres = messageProtocol(
  {
    name: 'postgres',
    description: 'PostgreSQL, with every statement as a request, such as COMMIT.',
    recognise,
    upgrade,
    rewrites: ['fail', 'deadlock'],
  },
  ({ connection }) => new PostgresReader(connection),
);
