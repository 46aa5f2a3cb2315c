/**
 * The DNS server of a run (RFC 1035). Nodes can't reach that of the machine, so without this one a look-up of an
 * unknown name would wait for its time-outs. That also stops programs that know their peer's address: before grpc-go
 * dials, it asks for a TXT record.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import type { HostNames } from './host-names.ts';

const dnsPort = 53;
const headerBytes = 12;
const labelBytesMax = 63;
const typeA = 1;
/** A response, authoritative, with recursion desired and available. */
const responseFlags = 0x85_80;
const noSuchName = 3;
/** A pointer to the name in the question, type A, class IN, 600 s to live, and the length of an address. */
const recordHead = [0xc0, headerBytes, 0, typeA, 0, 1, 0, 0, 0x02, 0x58, 0, 4];

export interface NameServerOptions {
  readonly host: string;
  readonly port?: number;
  namesFor(callerAddress: string): HostNames | undefined;
  /** A caller wanted the address of a name that it doesn't have. */
  onUnknown(callerAddress: string, name: string): void;
}

export interface NameServer {
  readonly port: number;
  close(): void;
}

export async function serveNames({
  host,
  port = dnsPort,
  namesFor,
  onUnknown,
}: NameServerOptions): Promise<NameServer> {
  const socket = createSocket('udp4', (query, caller) => {
    const question = questionIn(query);
    if (question === undefined) return;
    // Some resolvers skip the hosts file. A name server must know this name too (RFC 6761, 6.3).
    const addresses = question.name === 'localhost' ? ['127.0.0.1'] : namesFor(caller.address)?.get(question.name);
    if (addresses === undefined && question.type === typeA) onUnknown(caller.address, question.name);
    const records = question.type === typeA ? (addresses ?? []) : [];
    const response = Buffer.concat([
      query.subarray(0, question.end),
      ...records.map((address) => Buffer.from([...recordHead, ...address.split('.').map(Number)])),
    ]);
    response.writeUInt16BE(responseFlags + (addresses === undefined ? noSuchName : 0), 2);
    response.fill(0, 4, headerBytes).writeUInt16BE(1, 4);
    response.writeUInt16BE(records.length, 6);
    // The caller asks again if this is lost.
    socket.send(response, caller.port, caller.address, () => undefined);
  });
  await once(socket.bind(port, host), 'listening');
  return { port: socket.address().port, close: () => void socket.close() };
}

/** `undefined` if the bytes are no query. `end`: where the question ends. */
function questionIn(query: Buffer): { readonly name: string; readonly type: number; readonly end: number } | undefined {
  const labels: string[] = [];
  let at = headerBytes;
  for (let length = query[at] ?? 0; length > 0; length = query[at] ?? 0) {
    if (length > labelBytesMax) return undefined;
    labels.push(query.toString('latin1', at + 1, at + 1 + length));
    at += 1 + length;
  }
  // The name ends with a zero. Type and class follow, with two bytes each.
  const end = at + 5;
  return end > query.length
    ? undefined
    : { name: labels.join('.').toLowerCase(), type: query.readUInt16BE(at + 1), end };
}
