// Gives out unique ids over HTTPS, and tells three servers of each. Every client verifies its server's certificate.
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@nats-io/transport-node';
import mysql from 'mysql2/promise';
import pg from 'pg';

const [host, key, cert, postgresHost, mariadbHost, natsHost] = process.argv.slice(2);
const ca = process.env.NODE_EXTRA_CA_CERTS;

const postgres = new pg.Pool({ host: postgresHost, user: 'postgres', password: 'secret', ssl: true });
postgres.on('error', () => undefined);
const awaitPostgres = () => postgres.query('SELECT 1').catch(() => sleep(100).then(awaitPostgres));
await awaitPostgres();

// With channel binding, the login fails unless the proxy shows the server's own certificate.
const strict = `host=${postgresHost} user=postgres password=secret sslmode=verify-full sslrootcert=${ca} channel_binding=require`;
execFileSync('psql', ['-X', strict, '-c', 'CREATE TABLE ids (id serial)'], { env: { ...process.env, HOME: '/none' } });
const verifying = ['--no-defaults', '-h', mariadbHost, `--ssl-ca=${ca}`, '--ssl-verify-server-cert'];
execFileSync('mariadb', [...verifying, '-e', 'CREATE DATABASE shop; CREATE TABLE shop.copies (id int)']);

const mariadb = mysql.createPool({ host: mariadbHost, user: 'root', database: 'shop', ssl: {} });
const nats = await connect({ servers: natsHost, tls: { servername: 'nats-1' } });

async function nextId() {
  const { id } = (await postgres.query('INSERT INTO ids DEFAULT VALUES RETURNING id')).rows[0];
  await mariadb.execute('INSERT INTO copies VALUES (?)', [id]);
  nats.publish('ids', String(id));
  return JSON.stringify({ id });
}

createServer({ key: readFileSync(key), cert: readFileSync(cert) }, (request, response) => {
  if (request.url === '/health') response.end();
  else
    nextId().then(
      (body) => response.end(body),
      () => response.writeHead(500).end(),
    );
}).listen(8443, host);
