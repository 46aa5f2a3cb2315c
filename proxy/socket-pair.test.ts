/** Everything here is also tried with sockets of the operating system, so that both behave alike. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { socketPair } from './socket-pair.ts';

async function byNetwork(): Promise<readonly [Socket, Socket]> {
  const server = createServer({ allowHalfOpen: true });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const caller = connect((server.address() as { port: number }).port, '127.0.0.1');
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  if (caller.connecting) await once(caller, 'connect');
  return [caller, accepted];
}

/** Everything that a side sees from now on. */
function watch(socket: Socket): { readonly seen: readonly string[]; readonly closed: Promise<void> } {
  const seen: string[] = [];
  socket.on('data', (bytes) => seen.push(String(bytes)));
  socket.on('end', () => seen.push('end'));
  socket.on('error', (error: NodeJS.ErrnoException) => seen.push(String(error.code)));
  return { seen, closed: new Promise((resolve) => socket.on('close', () => resolve())) };
}

describe.each([
  ['in this process', async () => socketPair()],
  ['by the operating system', byNetwork],
])('two sockets that are connected %s', (_, open) => {
  const pair = async (): Promise<readonly [Socket, Socket]> => {
    const sockets = await open();
    onTestFinished(() => {
      for (const socket of sockets) socket.destroy();
    });
    return sockets;
  };

  test('carry bytes both ways, and the second can respond after the first has ended', async () => {
    const [caller, accepted] = await pair();
    const [ofCaller, ofAccepted] = [watch(caller), watch(accepted)];
    caller.end('question');
    await once(accepted, 'end');
    accepted.end('answer');
    await Promise.all([ofCaller.closed, ofAccepted.closed]);
    expect([ofCaller.seen, ofAccepted.seen]).toEqual([
      ['answer', 'end'],
      ['question', 'end'],
    ]);
    expect([caller.bytesWritten, caller.bytesRead, accepted.bytesWritten, accepted.bytesRead]).toEqual([8, 6, 6, 8]);
  });

  test('tell the other side of a reset', async () => {
    const [caller, accepted] = await pair();
    const { seen, closed } = watch(caller);
    accepted.on('error', () => undefined).resetAndDestroy();
    await closed;
    expect(seen).toEqual(['ECONNRESET']);
  });

  test('end the other side when one is destroyed, and what is written to it then fails', async () => {
    const [caller, accepted] = await pair();
    const { seen, closed } = watch(accepted);
    caller.destroy();
    await once(accepted, 'end');
    const write = (): void => void (accepted.writable && accepted.write('late', () => setImmediate(write)));
    write();
    await closed;
    expect(seen).toEqual(['end', expect.stringMatching(/^(EPIPE|ECONNRESET)$/)]);
  });

  test('make the sender wait while the receiver reads nothing', async () => {
    const [caller, accepted] = await pair();
    accepted.pause();
    const part = Buffer.alloc(1024 * 1024);
    let sent = 0;
    while (sent < 64 * part.length && caller.write(part)) sent += part.length;
    expect(caller.writableNeedDrain).toBe(true);
    const total = sent + part.length;
    let received = 0;
    accepted.on('data', (bytes: Buffer) => {
      received += bytes.length;
    });
    accepted.resume();
    await once(caller, 'drain');
    await expect.poll(() => received, { interval: 1 }).toBe(total);
  });
});
