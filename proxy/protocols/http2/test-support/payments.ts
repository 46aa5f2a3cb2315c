/** A real gRPC service for tests, and clients for it. Messages are JSON, so that no schema is needed. */
import {
  type ClientDuplexStream,
  type ClientReadableStream,
  credentials,
  Metadata,
  type MethodDefinition,
  makeGenericClientConstructor,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServerWritableStream,
  type ServiceError,
  type sendUnaryData,
} from '@grpc/grpc-js';
import { onTestFinished } from 'vitest';

export interface Payment {
  readonly order: number;
  /** The service refuses with this status. */
  readonly refuseWith?: number;
  /** Makes the message larger. */
  readonly note?: string;
}

const method = (
  path: string,
  streams: { readonly requestStream: boolean; readonly responseStream: boolean },
): MethodDefinition<Payment, Payment> => {
  const write = (value: Payment): Buffer => Buffer.from(JSON.stringify(value));
  const read = (bytes: Buffer): Payment => JSON.parse(bytes.toString()) as Payment;
  return {
    path,
    ...streams,
    requestSerialize: write,
    requestDeserialize: read,
    responseSerialize: write,
    responseDeserialize: read,
  };
};

const definition = {
  /** Notes the payment, and returns it. */
  pay: method('/shop.Payments/Pay', { requestStream: false, responseStream: false }),
  /** Sends the payment again and again: as often as its order number says. */
  list: method('/shop.Payments/List', { requestStream: false, responseStream: true }),
  /** Returns each payment as it comes, until the client ends. */
  follow: method('/shop.Payments/Follow', { requestStream: true, responseStream: true }),
};

export interface PaymentsService {
  readonly port: number;
  /** What the service has done. */
  readonly payments: readonly Payment[];
}

export async function servePayments(): Promise<PaymentsService> {
  const payments: Payment[] = [];
  const server = new Server();
  server.addService(definition, {
    pay: ({ request }: ServerUnaryCall<Payment, Payment>, respond: sendUnaryData<Payment>) => {
      if (request.refuseWith !== undefined) {
        respond({ code: request.refuseWith, details: 'refused' });
        return;
      }
      payments.push(request);
      respond(null, request);
    },
    list: (call: ServerWritableStream<Payment, Payment>) => {
      for (let count = call.request.order; count > 0; count -= 1) call.write(call.request);
      call.end();
    },
    follow: (call: ServerDuplexStream<Payment, Payment>) => {
      call.on('data', (payment: Payment) => call.write(payment));
      call.on('end', () => call.end());
      call.on('error', () => undefined);
    },
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  onTestFinished(() => server.forceShutdown());
  return { port, payments };
}

export interface PaymentsClient {
  /** Rejects with a `ServiceError`. */
  pay(payment: Payment, headers?: Readonly<Record<string, string>>): Promise<Payment>;
  list(payment: Payment): ClientReadableStream<Payment>;
  follow(): ClientDuplexStream<Payment, Payment>;
}

export function connectPayments(port: number): PaymentsClient {
  const Client = makeGenericClientConstructor(definition, 'Payments');
  // Clients of one process share connections otherwise.
  const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure(), {
    'grpc.use_local_subchannel_pool': 1,
    'grpc.enable_http_proxy': 0,
  });
  onTestFinished(() => client.close());
  const { pay, list, follow } = client as unknown as {
    pay(payment: Payment, metadata: Metadata, done: (error: ServiceError | null, answer: Payment) => void): void;
    list(payment: Payment): ClientReadableStream<Payment>;
    follow(): ClientDuplexStream<Payment, Payment>;
  };
  return {
    pay: (payment, headers = {}) =>
      new Promise((resolve, reject) => {
        const metadata = new Metadata();
        for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
        pay.call(client, payment, metadata, (error, answer) => (error === null ? resolve(answer) : reject(error)));
      }),
    list: (payment) => list.call(client, payment),
    follow: () => follow.call(client),
  };
}
