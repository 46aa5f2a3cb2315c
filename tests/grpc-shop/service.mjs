// An API that calls a payment service by gRPC. WEAKNESS is `ignores-errors` (the API) or `ignores-keys` (the service).
import { randomUUID } from 'node:crypto';
import http from 'node:http';
import grpc from '@grpc/grpc-js';

const { WEAKNESS } = process.env;
const [path, same] = ['/shop.Payments/Pay', (bytes) => bytes];

function api() {
  const options = { 'grpc.enable_http_proxy': 0, 'grpc.initial_reconnect_backoff_ms': 50 };
  const client = new grpc.Client('payments:50051', grpc.credentials.createInsecure(), options);
  http
    .createServer(({ method }, response) => {
      if (method !== 'POST') return response.end();
      const metadata = new grpc.Metadata({ waitForReady: true });
      metadata.set('idempotency-key', randomUUID());
      client.makeUnaryRequest(path, same, same, Buffer.from('1250'), metadata, (error) => {
        response.writeHead(error && WEAKNESS !== 'ignores-errors' ? 503 : 201).end();
      });
    })
    .listen(8080);
}

function payments() {
  const server = new grpc.Server();
  const pay = async ({ request, metadata }, respond) => {
    const headers = {
      'idempotency-key': WEAKNESS === 'ignores-keys' ? randomUUID() : metadata.get('idempotency-key')[0],
    };
    const charged = await fetch('http://pay.example/charges', { method: 'POST', headers, body: request }).catch(
      console.log,
    );
    respond(charged?.ok ? null : { code: grpc.status.UNAVAILABLE }, request);
  };
  server.register(path, pay, same, same, 'unary');
  server.bindAsync('0.0.0.0:50051', grpc.ServerCredentials.createInsecure(), console.log);
}

({ api, payments })[process.argv[2]]();
