/**
 * Drives the client against a server that responds in odd pieces, and ends or resets connections at any moment. The
 * server knows what it carried out. No outcome may claim anything else.
 */
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createProxyPlane, type ProxyPlane } from '../../../../proxy/index.ts';
import { http1 } from '../../../../proxy/protocols/http1/index.ts';
import type { Outcome } from '../types.ts';
import { createHttpClient, type HttpClient } from './http.ts';

type End = 'end' | 'reset' | 'end-only-its-side';

interface Plan {
  /** When the server carries out the operation. `refused`: never, and it says so in a problem document. */
  readonly carriesOut: 'before-responding' | 'after-responding' | 'never' | 'refused';
  readonly framing: 'length' | 'chunked' | 'until-close';
  readonly interim: number;
  readonly piece: number;
  /**
   * The part of the response that the server sends, from 0 to 1, and what it does if that isn't all. `silence`: nothing
   * more until the client gives up.
   */
  readonly sends: number;
  readonly breaksOff: End | 'silence';
  /** After a whole response. */
  readonly afterwards: End | 'stay';
}

const plan: fc.Arbitrary<Plan> = fc.record({
  carriesOut: fc.constantFrom('before-responding', 'after-responding', 'never', 'refused'),
  framing: fc.constantFrom('length', 'chunked', 'until-close'),
  interim: fc.integer({ min: 0, max: 2 }),
  piece: fc.oneof(fc.integer({ min: 1, max: 40 }), fc.constant(10_000)),
  sends: fc.oneof(
    { weight: 3, arbitrary: fc.constant(1) },
    { weight: 1, arbitrary: fc.double({ min: 0, max: 1, noNaN: true }) },
  ),
  breaksOff: fc.constantFrom('end', 'reset', 'end-only-its-side', 'silence'),
  afterwards: fc.oneof(
    { weight: 4, arbitrary: fc.constant('stay' as const) },
    { weight: 1, arbitrary: fc.constantFrom('end' as const, 'reset' as const, 'end-only-its-side' as const) },
  ),
});

const friendlyOutcomes = { 'before-responding': 'ok', 'after-responding': 'ok', never: 'info', refused: 'fail' };
const plans = new Map<string, Plan>();
const giveUp = new Map<string, () => void>();
const arrived = new Map<string, number>();
const carriedOut = new Set<string>();
const sockets = new Set<Socket>();

const server = createServer({ allowHalfOpen: true }, (socket) => {
  let received = '';
  sockets.add(socket);
  socket.on('close', () => sockets.delete(socket));
  socket.on('error', () => undefined);
  socket.on('end', () => socket.end());
  socket.on('data', (bytes) => {
    received += bytes.toString('latin1');
    const headEnd = received.indexOf('\r\n\r\n');
    const length = Number(/content-length: (\d+)/.exec(received)?.[1] ?? 0);
    if (headEnd === -1 || received.length < headEnd + 4 + length) return;
    const id = /^POST \/(\S+)/.exec(received)?.[1] ?? '';
    received = '';
    arrived.set(id, (arrived.get(id) ?? 0) + 1);
    void respond(socket, id, plans.get(id) as Plan);
  });
});

async function respond(socket: Socket, id: string, given: Plan): Promise<void> {
  if (given.carriesOut === 'before-responding') carriedOut.add(id);
  const response = responseText(id, given);
  const sent = response.slice(0, Math.floor(response.length * given.sends));
  for (let at = 0; at < sent.length; at += given.piece) {
    if (!socket.writable) break;
    socket.write(sent.slice(at, at + given.piece), 'latin1');
    if (given.piece > 1 || at % 50 === 0) await nextTurn();
  }
  if (given.carriesOut === 'after-responding') carriedOut.add(id);
  const isWhole = sent.length === response.length;
  const next = isWhole && given.framing === 'until-close' ? 'end' : isWhole ? given.afterwards : given.breaksOff;
  if (next === 'end') socket.end(() => socket.destroySoon());
  else if (next === 'end-only-its-side') socket.end();
  else if (next === 'reset') socket.resetAndDestroy();
  else if (next === 'silence') giveUp.get(id)?.();
}

function responseText(id: string, { carriesOut, framing, interim }: Plan): string {
  const isRefused = carriesOut === 'refused';
  const body = JSON.stringify(isRefused ? { type: 'urn:seamproof:problem:overloaded', id } : { id });
  const status = isRefused
    ? 'HTTP/1.1 503 Overloaded\r\n'
    : carriesOut === 'never'
      ? 'HTTP/1.1 500 No\r\n'
      : 'HTTP/1.1 200 OK\r\n';
  const half = Math.floor(body.length / 2);
  const chunks = [body.slice(0, half), body.slice(half)]
    .map((chunk) => `${chunk.length.toString(16)}\r\n${chunk}\r\n`)
    .join('');
  const rest = {
    length: `content-length: ${body.length}\r\n\r\n${body}`,
    chunked: `transfer-encoding: chunked\r\n\r\n${chunks}0\r\n\r\n`,
    'until-close': `\r\n${body}`,
  }[framing];
  return 'HTTP/1.1 103 Early Hints\r\nlink: </x>\r\n\r\n'.repeat(interim) + status + rest;
}

let links: ProxyPlane;
interface Way {
  readonly url: string;
  readonly connect?: ProxyPlane['connect'];
}

const ways = new Map<string, Way>();
let last = 0;

beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  links = createProxyPlane({ protocol: http1, now: () => 0, onRecord: () => undefined });
  const { url: linked } = await links.openEdge({ from: 'client', to: 'store' }, { host: '127.0.0.1', port });
  const direct = `http://127.0.0.1:${port}`;
  ways.set('directly', { url: direct });
  ways.set('through a proxy', { url: linked });
  ways.set('through a proxy in the same process', { url: linked, connect: links.connect });
});
afterAll(async () => {
  await links.close();
  for (const socket of sockets) socket.destroy();
  server.close();
});

function perform(
  http: HttpClient,
  url: string,
  given: Plan,
): { readonly id: string; readonly outcome: Promise<Outcome> } {
  last += 1;
  const id = `operation-${last}`;
  const controller = new AbortController();
  plans.set(id, given);
  giveUp.set(id, () => controller.abort());
  const accept = (body: unknown): unknown => (body as { id: string }).id;
  const call = {
    endpoint: { node: 'store', url },
    method: 'POST',
    path: `/${id}`,
    body: { id },
    pure: false,
    accept,
  } as const;
  return { id, outcome: http.call(call, controller.signal) };
}

test.each(['directly', 'through a proxy', 'through a proxy in the same process'])(
  'the client never claims what the server did not do: %s',
  async (way) => {
    const { url, connect } = ways.get(way) as Way;
    const all: { readonly id: string; readonly outcome: Outcome }[] = [];
    await fc.assert(
      // Each list is performed one after the other, and the lists at the same time.
      fc.property(fc.array(fc.array(plan, { maxLength: 6 }), { minLength: 1, maxLength: 4 }), async (lists) => {
        // A new one, because an idle connection may have been closed by now.
        const http = createHttpClient([{ node: 'store', url }], connect);
        const ended: { readonly id: string; readonly given: Plan; readonly outcome: Outcome }[] = [];
        const performAll = async (list: readonly Plan[]): Promise<void> => {
          for (const given of list) {
            const { id, outcome } = perform(http, url, given);
            ended.push({ id, given, outcome: await outcome });
          }
        };
        await Promise.all(lists.map(performAll));
        await http.close();
        const isFriendly = lists.flat().every(({ sends, afterwards }) => sends === 1 && afterwards === 'stay');
        for (const { id, given, outcome } of ended) {
          all.push({ id, outcome });
          if (outcome.type === 'ok') expect(outcome.value, 'the response of another operation').toBe(id);
          if (outcome.type === 'ok') expect(given.carriesOut).toMatch(/responding/);
          // Without this, a client that gives up every time would pass.
          if (isFriendly) expect(outcome.type).toBe(friendlyOutcomes[given.carriesOut]);
        }
      }),
      { numRuns: 60 },
    );
    // Only now, because a request may arrive after the client gave it up.
    for (const { id, outcome } of all) {
      expect(arrived.get(id) ?? 0, 'the client sends nothing twice').toBeLessThanOrEqual(1);
      if (outcome.type === 'fail') expect(carriedOut.has(id), `${id}: ${outcome.error.message}`).toBe(false);
    }
    expect(new Set(all.map(({ outcome }) => outcome.type))).toEqual(new Set(['ok', 'fail', 'info']));
  },
);
