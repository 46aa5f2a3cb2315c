import type { Socket } from 'node:net';
import type { Flow } from './flow.ts';

/**
 * Calls `read` with the bytes that arrive. While the flow is shut, the sender's own buffers fill up, as on a cut
 * network. Returns a function that stops this. Bytes that wait at a cut by then still come.
 */
export function readThrough(socket: Socket, flow: Flow, read: (bytes: Buffer) => void): () => void {
  const onData = (bytes: Buffer): void => {
    if (!flow.isShut) {
      flow.deliver(bytes, read);
      return;
    }
    socket.pause();
    flow.hold(() => {
      socket.resume();
      flow.deliver(bytes, read);
    });
  };
  socket.on('data', onData);
  return () => void socket.off('data', onData);
}
