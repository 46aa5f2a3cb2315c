/** Joins a socket of the network to one of a tunnel, so that an end arrives as an end, and a reset as a reset. */
import type { Socket } from 'node:net';
import type { TunnelSocket } from './tunnel-socket.ts';

/** `real` must be half-open. */
export function splice(real: Socket, tunnelled: TunnelSocket): void {
  real.pipe(tunnelled, { end: false });
  tunnelled.pipe(real);
  // Node.js reports a reset right after data as an orderly end. An empty write tells them apart.
  real.on('end', () => {
    if (real.writable && real.writableLength === 0) real.write('', (error) => error ?? tunnelled.end());
    else tunnelled.end();
  });
  real.on('error', ({ code = 'ECONNRESET' }: NodeJS.ErrnoException) =>
    tunnelled.fail(code === 'EPIPE' ? 'ECONNRESET' : code),
  );
  tunnelled.on('error', () => {
    // Node.js can't reset a socket that is connecting or ending, and a reset would overtake bytes that are queued.
    if (real.connecting || !real.writable) real.destroy();
    else real.write('', () => real.destroyed || real.resetAndDestroy());
  });
}
