/** What checks and explorations read of real stores. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { explore, start } from 'seamproof';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { buy } from './stores/target.ts';
import { hasOwnNetworksAnd } from './test-support/own-networks.ts';
import { temporaryDirectory } from './test-support/whole-run.ts';

const target = new URL('stores/target.ts', import.meta.url);
const { path: runsDirectory, remove } = temporaryDirectory();
afterAll(remove);

function targetWith(clientRole: string, services: object, scripts: Record<string, string>): string {
  const files = {
    ...scripts,
    'compose.yaml': JSON.stringify({ services }),
    'target.ts': `import { compose, defineTarget } from 'seamproof';
      const services = compose(new URL('compose.yaml', import.meta.url));
      export default defineTarget({ name: 'maria', ...services, clientRole: '${clientRole}' });`,
  };
  const folder = mkdtempSync(path.join(runsDirectory, 'project-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  return path.join(folder, 'target.ts');
}

describe.runIf(hasOwnNetworksAnd('psql', 'redis-server', 'mongod'))('PostgreSQL, Redis and MongoDB', () => {
  it('are read by a check', async () => {
    const system = await start(target, { runsDirectory });
    onTestFinished(system.stop);
    await system.perform(buy);
    await system.perform({
      ...buy,
      async check(t) {
        const customer = t.id('customer');
        expect(await t.sql('db', 'select current_user as name')).toEqual([{ name: 'shop' }]);
        expect(
          await t.sql('postgres://shop@db/billing', 'select from invoices where customer = $1', [customer]),
        ).toHaveLength(1);
        expect(await t.redis('cache', 'GET', `seen:${customer}`)).toBe('yes');
        const [order] = await t.mongo('documents', 'shop.orders', { customer });
        expect(await t.mongo('documents', 'shop.orders', { _id: order?.['_id'] })).toMatchObject([{ customer }]);
        expect(t.messages()).toEqual([{ from: 'api', to: 'cache', topic: 'orders' }]);
      },
    });
  });

  it('show what is doubled, except for keys that expire', async () => {
    const { runDirectory, summary } = await explore({ target, runsDirectory, only: 'lost-response api>' });
    const { endings, doubts, trials } = JSON.parse(readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'));
    expect({ endings, doubts }, summary).toMatchObject({
      doubts: [],
      endings: [
        { kind: 'doubled', with: ['db/billing.invoices customer=$customer'], isConfirmed: true },
        { kind: 'doubled', with: ['documents/shop.orders customer=$customer'], isConfirmed: true },
        { kind: 'doubled', with: ['cache/voucher:* customer=$customer'], isConfirmed: true },
      ],
    });
    expect(trials).toContainEqual(expect.objectContaining({ suspects: ['cache/session:*'] }));
  });
});

it.runIf(hasOwnNetworksAnd('mariadb'))(
  'MariaDB stands in for its image, with its login, options and scripts',
  async () => {
    const db = {
      image: 'mariadb:11',
      command: 'mysqld --transaction-isolation=SERIALIZABLE --port 3307 --innodb-page-size=32k',
      environment: {
        MYSQL_DATABASE: 'my-shop',
        MYSQL_USER: 'ann',
        TZ: 'Asia/Tokyo',
        MARIADB_PASSWORD: "it's; \\ü\\",
        MYSQL_ROOT_PASSWORD: 'top',
      },
      volumes: ['./first start.sql:/docker-entrypoint-initdb.d/1.sql'],
    };
    const file = targetWith('db', { db }, { 'first start.sql': "create table items as select 'tea ☕' as name;" });
    const system = await start(file, { runsDirectory });
    onTestFinished(system.stop);
    await system.perform({
      name: 'look',
      run: (t) => t.step('nothing', async () => undefined),
      async check(t) {
        const query =
          'select name, current_user() as user, @@tx_isolation as level, @@system_time_zone as zone from items';
        expect(await t.sql('db', query)).toEqual([
          { name: 'tea ☕', user: 'ann@%', level: 'SERIALIZABLE', zone: 'JST' },
        ]);
        expect(await t.sql('mysql://root:top@db/my-shop', query)).toMatchObject([{ user: 'root@%' }]);
      },
    });
  },
);

it.runIf(hasOwnNetworksAnd('mariadb', 'curl'))(
  'an exploration without the login of root names what it may not see',
  async () => {
    const serve = "require('http').createServer((_, response) => response.end()).listen(8000)";
    const db = {
      image: 'mariadb',
      environment: { MARIADB_DATABASE: 'shop', MARIADB_USER: 'ann', MARIADB_PASSWORD: 'secret' },
      volumes: ['./lock.sql:/docker-entrypoint-initdb.d/1.sql'],
    };
    const file = targetWith(
      'api',
      { db, api: { command: ['node', '-e', serve], expose: [8000] } },
      { 'lock.sql': "alter user root identified by 'unknown';" },
    );
    const command = ['sh', '-c', 'curl --noproxy "*" -d "" "$SEAMPROOF_URL"'];
    const { runDirectory } = await explore({
      target: file,
      runsDirectory,
      command,
      only: 'lost-response',
      horizon: '1s',
    });
    const { questions } = JSON.parse(readFileSync(path.join(runDirectory, 'exploration.json'), 'utf8'));
    expect(questions).toContainEqual(expect.objectContaining({ name: 'db/other-databases' }));
  },
);
