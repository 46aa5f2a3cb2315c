/** Reads nothing. Faults hit bytes, turns and connections; there are no requests to aim at. */
import type { CallerConnection, LinkProtocol } from '../protocol.ts';
import { joinBytes } from './join.ts';

export const bytes: LinkProtocol = {
  name: 'bytes',
  description: 'Reads nothing. Faults hit bytes, turns and connections, but no single requests.',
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
