// Charges at a bank that is a service of the compose file. KEY=fresh: each try has another idempotency key.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';

createServer((_request, response) => {
  const key = randomUUID();
  const charge = () =>
    fetch('http://bank:8080/charges', {
      method: 'POST',
      headers: { 'idempotency-key': process.env.KEY === 'fresh' ? randomUUID() : key },
      signal: AbortSignal.timeout(2000),
    });
  charge()
    .catch(charge)
    .then(
      ({ ok }) => response.writeHead(ok ? 201 : 503).end(),
      () => response.writeHead(503).end(),
    );
}).listen(8080);
