/**
 * Lets the harness listen on the machine's loopback, although it runs in a network of its own (`enter.ts`). The process
 * that started it is still outside. That one opens the port and passes the listening socket over their IPC channel; a
 * socket stays in the network in which it was made.
 */
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Address } from '../../core/contracts/links.ts';

interface Request {
  readonly listenOutside: Address;
}

interface Reply {
  /** `host:port`. */
  readonly listensOutside: string;
  readonly problem?: string;
}

const replyWithinMs = 10_000;

const nameOf = ({ host, port }: Address): string => `${host}:${port}`;

/** For the process outside. */
export function lendPorts(inside: Pick<ChildProcess, 'on' | 'send'>): void {
  inside.on('message', (message) => {
    // A target's own code can send messages too.
    const address = (message as Partial<Request> | null)?.listenOutside;
    if (address === undefined) return;
    const reply: Reply = { listensOutside: nameOf(address) };
    const server = createServer((early) => early.destroy());
    server.on('error', ({ code, message: text }: NodeJS.ErrnoException) =>
      inside.send({ ...reply, problem: code ?? text }, () => undefined),
    );
    server.listen(address.port, address.host, () => inside.send(reply, server, () => server.close()));
  });
}

/**
 * For the process inside. `accept` gets callers that are half-open and paused. Rejects with the system's code as its
 * message, such as `EADDRINUSE`.
 */
export async function listenOutside({ host, port }: Address, accept: (caller: Socket) => void): Promise<Server> {
  const lent = await new Promise<Server>((resolve, reject) => {
    const settle = (problem: string | undefined, server?: Server): void => {
      clearTimeout(timer);
      process.off('message', onMessage);
      if (server === undefined) reject(new Error(problem));
      else resolve(server);
    };
    const onMessage = (message: unknown, server: unknown): void => {
      const reply = message as Partial<Reply> | null;
      if (reply?.listensOutside === nameOf({ host, port })) settle(reply.problem, server as Server | undefined);
    };
    const timer = setTimeout(settle, replyWithinMs, 'the process outside did not respond');
    process.on('message', onMessage);
    const request: Request = { listenOutside: { host, port } };
    if (process.send === undefined) settle('no process is outside');
    else process.send(request, undefined, {}, () => undefined);
  });
  const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true }, accept);
  await once(server.listen(lent), 'listening');
  return server;
}
