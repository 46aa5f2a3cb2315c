/**
 * Runs a command in a container. With `attach` instead, the runtime would write all that a relay carries, passwords
 * included, into the cluster's logs.
 */
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { RelayStream } from '../relay/relay.ts';
import type { Api } from './api.ts';

/** The first byte of each message. */
const channels = { input: 0, output: 1, errors: 2, result: 3 } as const;
const complaintLength = 1000;

export async function exec(api: Api, pod: string, container: string, argv: readonly string[]): Promise<RelayStream> {
  const query = new URLSearchParams({ container, stdin: 'true', stdout: 'true', stderr: 'true' });
  for (const word of argv) query.append('command', word);
  const socket = api.socket(`pods/${pod}/exec?${query}`);
  socket.binaryType = 'arraybuffer';
  const output = new PassThrough();
  let complaint = '';
  socket.addEventListener('message', ({ data }) => {
    const message = Buffer.from(data as ArrayBuffer);
    const [channel, body] = [message[0], message.subarray(1)];
    if (channel === channels.output) output.write(body);
    else if (channel === channels.errors) complaint = `${complaint}${body.toString()}`.slice(-complaintLength);
    else if (channel === channels.result) complaint ||= /"message":"((?:[^"\\]|\\.)*)/.exec(body.toString())?.[1] ?? '';
  });
  socket.addEventListener('close', () => output.end());
  await Promise.race([once(socket, 'open'), once(socket, 'error')]);
  if (socket.readyState !== socket.OPEN) throw new Error(`the cluster did not let a command run in ${pod}`);
  return {
    write: (bytes) => socket.send(Buffer.concat([Buffer.of(channels.input), bytes])),
    close: () => socket.close(),
    read(data, ended) {
      output.on('data', data).on('end', () => ended(complaint.trim() || 'its stream has ended'));
    },
  };
}
