/**
 * The API of examples/lagging-store without its lag: one node keeps the registers, and whoever has a PRIMARY_URL hands
 * everything on to it.
 */
const { createServer } = require('node:http');

const { HOST, PORT, PRIMARY_URL } = process.env;
const values = new Map();

async function answerTo({ method, url }, body) {
  if (PRIMARY_URL) {
    const answer = await fetch(PRIMARY_URL + url, {
      method,
      ...(body === '' ? {} : { body }),
      signal: AbortSignal.timeout(1000),
    });
    return [answer.status, await answer.text()];
  }
  if (method === 'PUT') values.set(url, body);
  return values.has(url) ? [200, values.get(url)] : [404, '{}'];
}

createServer(async (request, response) => {
  const parts = await request.toArray();
  // It may have been carried out, or not.
  const [status, text] = await answerTo(request, Buffer.concat(parts).toString()).catch(() => [502, '{}']);
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(text);
}).listen(Number(PORT), HOST, () => console.log(`listening on port ${PORT}`));
