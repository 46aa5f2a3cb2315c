import type { Socket } from 'node:net';

/** What a socket receives from now on, and how its peer leaves. */
export function fateOf(socket: Socket): Promise<{ readonly text: string; readonly how: 'end' | 'reset' }> {
  return new Promise((resolve) => {
    let text = '';
    socket.on('data', (bytes: Buffer) => (text += bytes.toString('latin1'))).resume();
    socket.on('end', () => resolve({ text, how: 'end' })).on('error', () => resolve({ text, how: 'reset' }));
  });
}
