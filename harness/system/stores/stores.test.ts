import { expect, it } from 'vitest';
import { openStores } from './index.ts';

const ports: Record<string, number> = { db: 5432, maria: 3306, cache: 6379, documents: 27_017 };
const stores = openStores(
  (name) => ({ environment: {}, command: [], protocol: undefined, port: ports[name], url: 'tcp://127.0.0.1:1' }),
  'package.json',
);

it.each([
  ['sql', 'db', 'truncate orders', true],
  ['sql', 'db', 'with old as (delete from orders returning id) select * from old', true],
  ['sql', 'db', 'insert into stock values (1) on conflict (id) do update set n = 9', true],
  ['sql', 'db', 'do $$ begin delete from orders; end $$', true],
  ['sql', 'maria', 'UPDATE stock SET n = 9', true],
  ['sql', 'db', 'select * from orders for update', false],
  ['sql', 'db', "select * from events where kind = 'update'", false],
  ['sql', 'maria', 'select `delete` from rights', false],
  ['sql', 'db', "insert into events values ('delete')", false],
  ['redis', 'cache', 'FLUSHALL', true],
  ['redis', 'cache', 'get', false],
  ['mongo', 'documents', 'shop.update', false],
] as const)('%s at %s: "%s" may remove data: %s', (kind, store, text, expected) => {
  expect(stores.mayRemoveData({ kind, store, text, values: [{}] })).toBe(expected);
});
