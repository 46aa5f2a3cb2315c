/**
 * Finds the write that has sent each request. Ports and clocks don't survive the way from a container to a proxy, but
 * bytes do. So a connection belongs to a socket if all its requests are found there, in their order.
 */
import type { RequestView } from '../../../core/contracts/links.ts';
import { postgresDialect, scriptOf } from '../../../proxy/index.ts';
import type { Write } from './notes.ts';

export interface Sent {
  readonly view: RequestView;
  /** With which it begins. */
  readonly bytes: Buffer;
}

/** Where requests are found among the writes of a socket. Places are numbers that grow. */
interface Stream {
  canTell(request: Sent): boolean;
  /** The first place from this one on, the last one up to it, or -1. */
  first(request: Sent, from: number): number;
  last(request: Sent, upTo: number): number;
  /** How far the next request is at least behind one at this place. */
  lengthOf(request: Sent, place: number): number;
  writeAt(place: number): Write;
}

function streamOfBytes(writes: readonly Write[]): Stream {
  const all = Buffer.concat(writes.flatMap(({ bytes }) => bytes ?? []));
  let length = 0;
  const ends = writes.map(({ bytes }) => {
    length += bytes?.length ?? 0;
    return length;
  });
  return {
    canTell: ({ bytes }) => bytes.length > 0,
    first: ({ bytes }, from) => all.indexOf(bytes, from),
    last: ({ bytes }, upTo) => (upTo < 0 ? -1 : all.lastIndexOf(bytes, Math.min(upTo, all.length))),
    lengthOf: ({ bytes }) => bytes.length,
    writeAt: (place) => writes[ends.findIndex((end) => end > place)] as Write,
  };
}

function streamOfStatements(writes: readonly Write[]): Stream {
  const shapes = writes.map(({ sql = '' }) => scriptOf(sql, postgresDialect).shape);
  return {
    // The client begins transactions and prepares statements by itself.
    canTell: ({ view }) => view.protocol === 'postgres' && view.purpose === 'work' && view.command !== 'BEGIN',
    first: ({ view }, from) => shapes.indexOf(view.shape ?? '', from),
    last: ({ view }, upTo) => (upTo < 0 ? -1 : shapes.lastIndexOf(view.shape ?? '', upTo)),
    lengthOf: (_, place) => (writes[place]?.isRepeated ? 0 : 1),
    writeAt: (place) => writes[place] as Write,
  };
}

/** For each request, the writes between its earliest and its latest place. Nothing if one request is not there. */
function writesIn(stream: Stream, connection: readonly Sent[]): readonly (readonly [Sent, Write])[] {
  const requests = connection.filter(stream.canTell);
  const earliest: number[] = [];
  let from = 0;
  for (const request of requests) {
    const place = stream.first(request, from);
    if (place < 0) return [];
    earliest.push(place);
    from = place + stream.lengthOf(request, place);
  }
  const found: (readonly [Sent, Write])[] = [];
  let next = Number.POSITIVE_INFINITY;
  for (const [at, request] of [...requests.entries()].reverse()) {
    let latest = stream.last(request, next);
    while (latest + stream.lengthOf(request, latest) > next) latest = stream.last(request, latest - 1);
    for (let place = latest; place >= (earliest[at] as number); place = stream.last(request, place - 1))
      found.push([request, stream.writeAt(place)]);
    next = latest;
  }
  return found;
}

/** All writes that may have sent each request of one node. Mostly that is one. */
export function join(
  requests: readonly Sent[],
  sockets: readonly (readonly Write[])[],
): ReadonlyMap<Sent, readonly Write[]> {
  const streams = sockets.map((writes) => (writes[0]?.sql === undefined ? streamOfBytes : streamOfStatements)(writes));
  const connections = [...Map.groupBy(requests, ({ view }) => view.connection).values()];
  const pairs = connections.flatMap((connection) => streams.flatMap((stream) => writesIn(stream, connection)));
  return new Map(
    [...Map.groupBy(pairs, ([request]) => request)].map(([one, same]) => [one, same.map(([, write]) => write)]),
  );
}
