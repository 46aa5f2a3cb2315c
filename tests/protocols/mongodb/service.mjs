// Keeps sets in MongoDB, and tries an insert again if its connection was lost.
// The careless mode lets the driver choose a new `_id` for each attempt. The careful one derives it from the element.
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { MongoClient, MongoNetworkError } from 'mongodb';

const { DATABASE_URL, MODE } = process.env;
const elements = (await MongoClient.connect(DATABASE_URL)).db().collection('elements');
const duplicateKey = 11000;

async function add(key, value) {
  try {
    await elements.insertOne({ key, value, ...(MODE === 'careful' ? { _id: `${key}/${value}` } : {}) });
  } catch (error) {
    if (error instanceof MongoNetworkError) await add(key, value);
    else if (error.code !== duplicateKey) throw error;
  }
}

async function handle(request) {
  const key = request.url.split('/')[2];
  if (request.method === 'POST') return add(key, (await json(request)).value).then(() => ({}));
  return { values: (await elements.find({ key }).toArray()).map(({ value }) => value) };
}

createServer((request, response) =>
  handle(request).then(
    (body) => response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    () => response.writeHead(503).end(),
  ),
).listen(8080);
