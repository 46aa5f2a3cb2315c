/** The same steps with two drivers. `client.py` has those for Python. */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { MongoClient } from 'mongodb';

export type Steps = 'tour' | 'insert' | 'transaction' | 'careless-transaction' | 'large';

interface Order {
  readonly _id: string;
  readonly state?: string;
}

const ignored = (): void => undefined;

export async function withNode(url: string, steps: Steps): Promise<void> {
  const client = new MongoClient(url, { maxPoolSize: 1 });
  const orders = client.db().collection<Order>('orders');
  const outbox = client.db().collection<Order>('outbox');
  const pay = (): Promise<void> =>
    client.withSession((session) =>
      session.withTransaction(async () => {
        await orders.insertOne({ _id: 'order-3' }, { session });
        await outbox.insertOne({ _id: 'event-3' }, { session });
      }),
    );
  const all: Readonly<Record<Steps, () => Promise<unknown>>> = {
    tour: async () => {
      await orders.insertOne({ _id: 'order-1' }, { writeConcern: { w: 'majority' } });
      await orders.insertOne({ _id: 'order-1' }).catch(ignored);
      await orders.insertMany([{ _id: 'order-2' }, { _id: 'order-1' }]).catch(ignored);
      await orders.updateOne({ _id: 'order-1' }, { $set: { state: 'paid' } });
      await orders.updateOne({ _id: 'order-9' }, { $set: { state: 'paid' } });
      await orders
        .updateOne({ _id: 'order-2' }, { $set: { state: 'paid' } }, { writeConcern: { w: 2 } })
        .catch(ignored);
      await orders.findOneAndDelete({ _id: 'order-2' });
      await orders.findOne({ _id: 'order-1' });
      await pay();
      await outbox.deleteOne({ _id: 'event-9' }, { writeConcern: { w: 0 } });
      await client.db().command({ ping: 1 });
    },
    insert: () => orders.insertOne({ _id: 'order-1' }),
    transaction: pay,
    'careless-transaction': () =>
      client.withSession(async (session) => {
        session.startTransaction();
        await orders.insertOne({ _id: 'order-3' }, { session });
        await outbox.insertOne({ _id: 'event-3' }, { session }).catch(ignored);
        await session.commitTransaction().catch(ignored);
      }),
    large: async () => {
      const state = 'x'.repeat(3_000_000);
      await orders.insertOne({ _id: 'order-1', state });
      if ((await orders.findOne({ _id: 'order-1' }))?.state !== state) throw new Error('the document has changed');
    },
  };
  await all[steps]().finally(() => client.close());
}

export async function withPython(url: string, steps: Steps): Promise<void> {
  await promisify(execFile)('python3', [path.join(import.meta.dirname, 'client.py'), url, steps]);
}
