import type * as driver from 'mongodb';
import { firstOf, poolSize, type StoreKind } from '../kind.ts';
import { documentReader } from './reader.ts';
import { saveMongodb } from './save.ts';
import { describeServer } from './server.ts';

const connectMs = 5000;

export const mongodb: StoreKind = {
  name: 'mongodb',
  usualPort: 27_017,
  library: 'mongodb',
  queriedBy: 'mongo',
  schemes: ['mongodb:'],
  loginOf: (service) => ({
    user: firstOf(service, 'MONGO_INITDB_ROOT_USERNAME'),
    password: firstOf(service, 'MONGO_INITDB_ROOT_PASSWORD'),
    database: firstOf(service, 'MONGO_INITDB_DATABASE'),
  }),
  connect(library: typeof driver, { host, port, user, password = '', database, authSource = 'admin' }) {
    const { MongoClient, BSON } = library;
    const client = new MongoClient(`mongodb://${host.includes(':') ? `[${host}]` : host}:${port}`, {
      ...(user === undefined ? {} : { auth: { username: user, password }, authSource }),
      directConnection: true,
      maxPoolSize: poolSize,
      serverSelectionTimeoutMS: connectMs,
    });
    return {
      async query(name, [filter]) {
        const [, named = database, collection = name] = /^([^.]+)\.(.+)$/.exec(name) ?? [];
        if (named === undefined) throw new Error(`which database has ${name}? Name it: 'shop.${name}'`);
        const query = BSON.EJSON.deserialize(BSON.EJSON.serialize(filter)) as driver.Document;
        return BSON.EJSON.serialize(await client.db(named).collection(collection).find(query).toArray());
      },
      close: () => client.close(),
      client,
      library,
    };
  },
  describeServer,
  // A query only finds documents.
  mayRemoveData: () => false,
  openReader: async (place) => ({
    ...(await documentReader((await place.pool()).client as driver.MongoClient, place.prefix, place.isIgnored)),
    save: () => saveMongodb(place),
  }),
};
