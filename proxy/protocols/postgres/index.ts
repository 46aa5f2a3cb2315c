import { messageProtocol } from '../../messages/index.ts';
import { PostgresReader } from './reader.ts';
import { recognise } from './recognise.ts';

export const postgres = messageProtocol(
  {
    name: 'postgres',
    description: 'PostgreSQL, with every statement as a request, such as COMMIT.',
    recognise,
    rewrites: ['fail'],
  },
  ({ connection }) => new PostgresReader(connection),
);
