/** A server and proxies for the protocol of lines from `test-support.ts`. */
import type { Socket } from 'node:net';
import type { FaultAction } from '../../../core/contracts/links.ts';
import { openPlane, serveTcp, type TestPlane } from '../../protocols/http1/link/test-support/index.ts';
import { messageProtocol } from '../index.ts';
import { LineReader } from './index.ts';

export const lines = messageProtocol({ name: 'lines', description: 'Lines of text.' }, () => new LineReader());

/** One request on each connection, whose bytes pass as they come. A line feed ends it, and another one its response. */
const ending = (bytes: Buffer): { readonly isLast?: true } => (bytes.at(-1) === 0x0a ? { isLast: true } : {});
export const streams = messageProtocol({ name: 'streams', description: 'One request of any size.' }, () => ({
  fromCaller: (bytes) => [{ bytes, id: 1, request: { method: 'copy', path: '', headers: {} }, ...ending(bytes) }],
  fromCallee: (bytes) => [{ bytes, id: 1, ...ending(bytes) }],
  rest: () => ({ fromCaller: Buffer.alloc(0), fromCallee: Buffer.alloc(0) }),
}));

/** Carries out what it is told, and answers `ok <number of requests so far>`. */
export async function serveLines(respond = (line: string, count: number): string => `ok ${count} ${line}\n`) {
  const heard: string[] = [];
  const waiting = new Set<() => void>();
  const server = await serveTcp((socket: Socket) => {
    let rest = '';
    socket.on('end', () => socket.end());
    socket.on('data', (bytes: Buffer) => {
      const all = (rest + bytes.toString()).split('\n');
      rest = all.pop() ?? '';
      for (const line of all) {
        heard.push(line);
        const response = respond(line, heard.length);
        if (!line.startsWith('#') && socket.writable) socket.write(response);
      }
      for (const check of waiting) check();
    });
  });
  const hears = (count: number): Promise<void> =>
    new Promise((resolve) => {
      const check = (): void => {
        if (heard.length >= count) resolve();
      };
      waiting.add(check);
      check();
    });
  return { ...server, heard, hears };
}

export const openLines = (): TestPlane => openPlane({ protocol: lines });

export const to = (plane: TestPlane, method: string, action: FaultAction): (() => void) =>
  plane.plane.addRule({ id: 'fault', decide: (request) => (request.kind === method ? action : undefined) });
