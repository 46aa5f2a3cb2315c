import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { type AddressInfo, connect, createServer, Socket } from 'node:net';
import { devNull } from 'node:os';
import { buffer } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { LinkSocket } from './link-socket.ts';
import { fateOf } from './test-support/fate.ts';

/** A socket that a proxy has accepted, and the ordinary one at the other end. */
async function accepted(): Promise<{ readonly socket: LinkSocket; readonly peer: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const peer = connect((server.address() as AddressInfo).port, '127.0.0.1');
  const [[plain]] = (await Promise.all([once(server, 'connection'), once(peer, 'connect')])) as [[Socket], unknown];
  const socket = LinkSocket.takeOver(plain);
  server.close();
  onTestFinished(() => {
    for (const one of [socket, peer]) one.on('error', () => undefined).destroy();
  });
  if (!(socket instanceof LinkSocket)) throw new Error('this version of Node.js has no handle to take over');
  return { socket, peer };
}

test.each([10, 40_000, 300_000])(
  'later reads leave the bytes of earlier ones alone, with messages of %i bytes',
  async (length) => {
    const { socket, peer } = await accepted();
    const messages = Array.from({ length: 5 }, () => randomBytes(length));
    const kept: Buffer[] = [];
    socket.on('data', (bytes: Buffer) => kept.push(bytes));
    for (const [index, message] of messages.entries()) {
      peer.write(message);
      while (socket.bytesRead < (index + 1) * length) await once(socket, 'data');
    }
    expect(Buffer.concat(kept).equals(Buffer.concat(messages))).toBe(true);
  },
);

test('a socket whose handle Node.js does not show stays an ordinary one, and flows', () => {
  const plain = new Socket().pause();
  onTestFinished(() => void plain.destroy());
  expect(LinkSocket.takeOver(plain)).toBe(plain);
  expect([plain.isPaused(), plain.destroyed]).toEqual([false, false]);
});

test('a socket without a descriptor, as on Windows, leaves all bytes to an ordinary write', async () => {
  const { socket, peer } = await accepted();
  Object.defineProperty(Reflect.get(socket, '_handle'), 'fd', { value: -1 });
  expect(socket.writeAtOnce(Buffer.from('one'), 3)).toBe(0);
  socket.end('one');
  expect((await buffer(peer)).toString()).toBe('one');
});

test('a paused socket notices a reset', async () => {
  const { socket, peer } = await accepted();
  socket.pause();
  peer.resetAndDestroy();
  expect(await once(socket, 'error')).toMatchObject([{ code: 'ECONNRESET' }]);
});

test('a borrower gets no bytes while the socket is paused, and they come as data afterwards', async () => {
  const { socket, peer } = await accepted();
  const got: string[] = [];
  socket.on('data', (bytes: Buffer) => got.push(`data ${bytes.toString()}`)).pause();
  socket.lendTo((bytes, length) => got.push(`lent ${bytes.toString('utf8', 0, length)}`) > 0);
  peer.write('first');
  await expect.poll(() => socket.bytesRead).toBe(5);
  expect(got).toEqual([]);
  socket.resume();
  peer.write('second');
  await expect.poll(() => got).toEqual(['data first', 'lent second']);
});

test('a write at once counts among the bytes that were written', async () => {
  const { socket, peer } = await accepted();
  expect(socket.writeAtOnce(Buffer.from('one, and more'), 3)).toBe(3);
  socket.end(' two');
  expect((await buffer(peer)).toString()).toBe('one two');
  expect(LinkSocket.bytesWrittenTo(socket)).toBe(7);
});

test('a write at once never overtakes bytes that wait', async () => {
  const { socket } = await accepted();
  socket.cork();
  socket.write('first');
  expect(socket.writeAtOnce(Buffer.from('second'), 6)).toBe(0);
});

test('a closed socket never writes to the file that has its descriptor now', async () => {
  const { socket: closed } = await accepted();
  expect(closed.writeAtOnce(Buffer.from('a'), 1)).toBe(1);
  closed.destroy();
  // The operating system gives out the lowest descriptors that are free.
  const files = Array.from({ length: 20 }, () => openSync(devNull, 'w'));
  onTestFinished(() => {
    for (const file of files) closeSync(file);
  });
  expect(closed.writeAtOnce(Buffer.from('b'), 1)).toBe(0);
});

test('a paused socket gives the bytes before a reset first, and then the reset', async () => {
  const { socket, peer } = await accepted();
  socket.pause();
  peer.write('last words');
  peer.resetAndDestroy();
  await expect.poll(() => socket.readableLength, { interval: 1 }).toBe(10);
  expect(await fateOf(socket)).toEqual({ text: 'last words', how: 'reset' });
});

test('a socket that is reset while it sends its end is closed', async () => {
  const { socket } = await accepted();
  socket.end();
  await new Promise((resolve) => process.nextTick(resolve));
  expect(await once(socket.resetAndDestroy(), 'close')).toEqual([false]);
});
