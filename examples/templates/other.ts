// Describes a system to Seamproof that is used through a library of yours, whatever it speaks.
import { once } from 'node:events';
import { connect } from 'node:net';
import { defineTarget, refused } from 'seamproof';

export default defineTarget({
  name: 'my-system',
  // How many nodes there are of each role, and the port that each serves. Clients call the first role.
  nodes: { server: 1 },
  ports: { server: { port: 7000, protocol: 'tcp' } },
  // The command that starts a node. It must listen on `host`. This one holds a number for each key: `get KEY`,
  // `set KEY NUMBER`.
  start: (_node, { host, nodeExecutable }) => ({
    argv: [
      nodeExecutable,
      '-e',
      `const values = new Map();
       require('node:net').createServer((socket) => socket.on('error', () => {}).on('data', (line) => {
         const [command, key, value] = String(line).trim().split(' ');
         if (command === 'set') values.set(key, value);
         socket.write((values.get(key) ?? 'none') + '\\n');
       })).listen(7000, '${host}');`,
    ],
  }),
  // Opens a connection for each logical client. Import any npm library above, and use it here.
  client: {
    connect: async ({ host, port }) => {
      const socket = connect({ host, port });
      await once(socket, 'connect');
      const ask = async (line: string): Promise<string> => {
        socket.write(`${line}\n`);
        const [answer] = (await once(socket, 'data')) as [Buffer];
        return answer.toString().trim();
      };
      return { ask, close: () => socket.destroy() };
    },
    close: (server) => server.close(),
  },
  // How your system does each operation of a workload, here of `registers`. docs/reference/workloads.md lists the
  // workloads.
  operations: {
    read: async ({ key }, server) => {
      const answer = await server.ask(`get ${key}`);
      return answer === 'none' ? null : Number(answer);
    },
    write: async ({ key, value }, server) => {
      // Throw `refused` only if the system certainly did nothing. Any other error means that nobody knows.
      if ((await server.ask(`set ${key} ${value}`)) !== String(value))
        throw refused('the server did not take the value');
    },
  },
});
