/** Each write stores one row, key or document. */
import { execFileSync } from 'node:child_process';
import { Redis } from 'ioredis';
import { MongoClient } from 'mongodb';
import { createConnection } from 'mysql2/promise';
import { Client } from 'pg';
import { becomes } from '../../../drivers/process-group.ts';
import { hasMongodb, startMongodb, urlOf } from '../../../tests/protocols/mongodb/server.ts';
import { hasMariadb, startMysql } from '../../../tests/protocols/mysql/server.ts';
import { hasProgram } from '../../../tests/test-support/needs.ts';
import { ask, asPostgres, createDatabase, findPostgresql } from '../../../tests/test-support/postgresql.ts';
import { askRedis } from '../../../tests/test-support/redis.ts';
import { host, payload, type Server } from './server.ts';

async function untilItSucceeds(attempt: () => Promise<unknown>): Promise<void> {
  const succeeds = (): Promise<boolean> =>
    attempt().then(
      () => true,
      () => false,
    );
  if (!(await becomes(succeeds, 60_000))) await attempt();
}

export const postgres: Server = {
  name: 'PostgreSQL',
  protocol: 'postgres',
  isInstalled: () => findPostgresql() !== undefined,
  async start(port, stage) {
    const data = stage.directory();
    execFileSync('chown', ['postgres', data]);
    await createDatabase(data);
    stage.start(...asPostgres('postgres', '-F', '-D', data, '-k', '', '-h', host, '-p', String(port)), true);
    stage.defer(() => execFileSync(...asPostgres('pg_ctl', 'stop', '-D', data, '-m', 'immediate'), { cwd: '/' }));
    await untilItSucceeds(() => ask(port, 'create table orders (id int, note text)'));
  },
  async connect(port) {
    const client = new Client({ host, port, user: 'postgres' });
    await client.connect();
    return {
      write: (number) => client.query('insert into orders (id, note) values ($1, $2)', [number, payload]),
      close: () => client.end(),
    };
  },
};

export const mariadb: Server = {
  name: 'MariaDB',
  protocol: 'mysql',
  isInstalled: hasMariadb,
  async start(port, stage) {
    stage.defer(await startMysql(port, stage.directory()));
    const client = await createConnection({ host, port, user: 'root' });
    await client.query('set global innodb_flush_log_at_trx_commit = 0');
    await client.query('create table shop.orders (id int, note text)');
    await client.end();
  },
  async connect(port) {
    const client = await createConnection({ host, port, user: 'root', database: 'shop' });
    return {
      // The library puts the values into the text, so no two statements are equal.
      write: (number) => client.query('insert into orders (id, note) values (?, ?)', [number, payload]),
      close: () => client.end(),
    };
  },
};

export const mongodb: Server = {
  name: 'MongoDB',
  protocol: 'mongodb',
  isInstalled: hasMongodb,
  start: async (port, stage) => stage.defer(await startMongodb(port, stage.directory())),
  async connect(port) {
    const client = await new MongoClient(urlOf(port, '&w=1')).connect();
    const orders = client.db().collection('orders');
    return { write: (number) => orders.insertOne({ number, payload }), close: () => client.close() };
  },
};

export const redis: Server = {
  name: 'Redis',
  protocol: 'redis',
  pipelines: true,
  isInstalled: () => hasProgram('redis-server'),
  async start(port, stage) {
    stage.start('redis-server', ['--port', port, '--bind', host, '--dir', stage.directory(), '--save', '']);
    await untilItSucceeds(() => askRedis(port, 'PING'));
  },
  async connect(port) {
    const client = new Redis({ host, port, lazyConnect: true });
    await client.connect();
    return { write: (number) => client.set(`order:${number % 10_000}`, payload), close: () => client.quit() };
  },
};
