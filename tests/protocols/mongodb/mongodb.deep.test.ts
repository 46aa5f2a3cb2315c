/** Two drivers and a real server, with a proxy between them. Then a careless and a careful service, in whole runs. */
import path from 'node:path';
import { MongoClient } from 'mongodb';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { FaultAction } from '../../../core/contracts/links.ts';
import { openPlane } from '../../../proxy/protocols/http1/link/test-support/index.ts';
import { mongodb } from '../../../proxy/protocols/mongodb/index.ts';
import { hasPythonModule } from '../../test-support/needs.ts';
import { hasOwnNetworksAnd } from '../../test-support/own-networks.ts';
import { freePort } from '../../test-support/postgresql.ts';
import { expectVerdicts } from '../../test-support/real-systems.ts';
import { temporaryDirectory } from '../../test-support/whole-run.ts';
import { withNode, withPython } from './clients.ts';
import { hasMongodb, startMongodb, urlOf } from './server.ts';

describe.skipIf(!hasMongodb() || !hasPythonModule('pymongo', 'pymongo'))('through a proxy', () => {
  let port = 0;
  beforeAll(async () => {
    const directory = temporaryDirectory();
    port = await freePort();
    const stop = await startMongodb(port, directory.path);
    return () => stop().finally(directory.remove);
  });

  /** An empty database. `action` hits the first request with this name. */
  async function open(name?: string, action?: FaultAction) {
    const direct = new MongoClient(urlOf(port));
    onTestFinished(() => direct.close());
    await direct.db().dropDatabase();
    const { plane, records, edgeTo } = openPlane({ protocol: mongodb });
    const unused = action === undefined ? [] : [action];
    plane.addRule({ id: 'once', decide: (request) => (request.name === name ? unused.pop() : undefined) });
    const count = (collection: string): Promise<number> => direct.db().collection(collection).countDocuments();
    const work = () => records.filter(({ purpose }) => purpose === 'work');
    return {
      url: urlOf(await edgeTo(port)),
      work,
      effects: () => work().map((record) => `${record.name}: ${record.effect}`),
      stored: async () => ({ orders: await count('orders'), outbox: await count('outbox') }),
    };
  }

  const fail = { label: 'failed', does: 'fail' } as const;
  const commit = 'commitTransaction(insert orders, insert outbox)';
  const transaction = ['insert orders: pending', 'insert outbox: pending'];

  describe.each([
    ['Node.js', withNode],
    ['Python', withPython],
  ])('the driver for %s', (_language, run) => {
    it('has its commands named', async () => {
      const { url, effects } = await open();
      await run(url, 'tour');
      expect(effects()).toEqual([
        ...['applied', 'none', 'applied'].map((effect) => `insert orders: ${effect}`),
        ...['applied', 'none', 'unknown'].map((effect) => `update orders: ${effect}`),
        ...['findAndModify orders: applied', 'find orders: none', ...transaction],
        ...[`${commit}: applied`, 'delete outbox: unknown'],
      ]);
    });

    it('sends and gets large documents', async () => {
      const { url, work } = await open();
      await run(url, 'large');
      const sizes = work().map(({ name, requestBytes, responseBytes }) => [name, requestBytes + responseBytes > 3e6]);
      expect(sizes).toEqual([
        ['insert orders', true],
        ['find orders', true],
      ]);
    });

    it('works unread with compression', async () => {
      const { url, work, stored } = await open();
      await run(`${url}&compressors=zlib`, 'insert');
      expect([work(), await stored()]).toEqual([[], { orders: 1, outbox: 0 }]);
    });

    it.each([
      ['a lost response', { label: 'lost', does: 'lose-response' }, 'applied'],
      ['"not primary"', fail, 'none'],
    ] as const)('sends an insert again with the same key after %s', async (_what, action, effect) => {
      const { url, work, effects, stored } = await open('insert orders', action);
      await run(url, 'insert');
      expect(effects()).toEqual([`insert orders: ${effect}`, 'insert orders: applied']);
      expect(work()[1]?.idempotencyKey).toBe(work()[0]?.idempotencyKey ?? 'a key');
      expect(await stored()).toEqual({ orders: 1, outbox: 0 });
    });

    it('gets "not primary" for a write that has not happened, if it may not retry', async () => {
      const { url, stored } = await open('insert orders', fail);
      await expect(run(`${url}&retryWrites=false`, 'insert')).rejects.toThrow('not primary');
      expect(await stored()).toEqual({ orders: 0, outbox: 0 });
    });

    it.each([
      ['insert outbox', ['insert orders: pending', 'insert outbox: none', 'abortTransaction: none', ...transaction]],
      [commit, [...transaction, `${commit}: none`]],
    ])('completes a transaction after "not primary" at %s', async (name, before) => {
      const { url, effects, stored } = await open(name, fail);
      await run(url, 'transaction');
      expect(effects()).toEqual([...before, `${commit}: applied`]);
      expect(await stored()).toEqual({ orders: 1, outbox: 1 });
    });

    it('can not commit half a transaction after "not primary"', async () => {
      const { url, effects, stored } = await open('insert outbox', fail);
      await run(url, 'careless-transaction');
      expect(effects().at(-1)).toBe('commitTransaction(insert orders): none');
      expect(await stored()).toEqual({ orders: 0, outbox: 0 });
    });
  });
});

describe.skipIf(!hasMongodb() || !hasOwnNetworksAnd())(
  'a service that retries an insert whose response was lost',
  () => {
    const directory = temporaryDirectory();
    afterAll(directory.remove);
    const target = path.join(import.meta.dirname, 'target.ts');

    it.each([
      ['careless', 'invalid'],
      ['careful', 'valid'],
    ])('is %s and %s', async (mode, verdict) => {
      const flags = `--target ${target} --target-option mode=${mode} --workload set --time 8 --rate 20`;
      await expectVerdicts(directory.path, `${flags} --nemesis lost-response:to=db:kind=insert`, {
        verdict,
        set: verdict,
      });
    });
  },
);
