/** Any protocol over TCP. Faults hit its bytes; it names no requests to aim at. */
import { joinBytes } from '../../bytes/join.ts';
import type { CallerConnection, LinkProtocol } from '../../protocol.ts';

export const tcp: LinkProtocol = {
  name: 'tcp',
  description: 'Anything else. Faults hit bytes and connections, but no single requests.',
  actions: [],
  accept(caller, link) {
    const { socket: callee, connect } = link.dial();
    const connection: CallerConnection = {
      abort: () => {
        for (const socket of [caller, callee]) socket.destroy();
      },
      reset: () => {
        for (const socket of [caller, callee]) socket.resetAndDestroy();
      },
      end: (direction) => end(direction),
    };
    link.opened(connection);
    const end = joinBytes(caller, callee, link, () => link.closed(connection));
    callee.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code === 'ECONNREFUSED') link.refused();
    });
    connect();
    return connection;
  },
};
