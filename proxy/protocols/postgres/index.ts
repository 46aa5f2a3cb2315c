import { messageProtocol } from '../../messages/index.ts';
import { PostgresReader } from './reader.ts';

export const postgres = messageProtocol(
  { name: 'postgres', description: 'PostgreSQL, with every statement as a request, such as COMMIT.' },
  () => new PostgresReader(),
);
