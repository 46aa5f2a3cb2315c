import { once } from 'node:events';
import { connect } from 'node:net';
import ssh2 from 'ssh2';
import { expect, it, onTestFinished } from 'vitest';
import { openTunnels } from './tunnels.ts';

it('resets a connection to a host whose SSH connection is gone', async () => {
  const tunnels = openTunnels(new ssh2.Client());
  onTestFinished(() => tunnels.close());
  const socket = connect(await tunnels.toHost(80)).resume();
  const [error] = await once(socket, 'error');
  expect(error).toMatchObject({ code: 'ECONNRESET' });
});
