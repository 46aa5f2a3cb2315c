import { messageProtocol } from '../../messages/index.ts';
import { MysqlReader } from './reader.ts';
import { recognise } from './recognise.ts';
import { upgrade } from './upgrade.ts';

export const mysql = messageProtocol(
  {
    name: 'mysql',
    description: 'MySQL and MariaDB, with every statement as a request, such as COMMIT.',
    recognise,
    upgrade,
    rewrites: ['fail', 'deadlock'],
  },
  ({ connection }) => new MysqlReader(connection),
);
