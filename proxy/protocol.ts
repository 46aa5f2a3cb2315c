/**
 * A protocol reads the connections of a link, so that faults can hit single requests. Each has a folder in
 * `proxy/protocols/` and a line in `harness/registry.ts`.
 */
import type { Socket } from 'node:net';
import type { HeaderNames } from '../core/contracts/headers.ts';
import type {
  Address,
  ByteAction,
  Classify,
  Direction,
  EdgeName,
  FaultAction,
  RequestView,
} from '../core/contracts/links.ts';
import type { SentMail } from '../core/contracts/mails.ts';
import type { ObjectEvent } from '../core/contracts/objects.ts';
import type { Darkness, TrafficRecord } from '../core/evidence/index.ts';
import type { Flow } from './bytes/flow.ts';
import type { Dial } from './dial.ts';

/** The links number records in the order in which requests end. */
export type UnnumberedRecord = Omit<TrafficRecord, 'id'>;

export interface LinkConnection {
  /** Closes the connection at once. A request in progress is recorded with what is known of it. */
  abort(): void;
  /** Its requests that have no record yet. Absent where no requests are read. */
  inFlight?(): readonly RequestView[];
}

/**
 * The connection of a caller, and the one to the callee that belongs to it. Faults break it in these ways, whatever is
 * spoken.
 */
export interface CallerConnection extends LinkConnection {
  /** Resets both sides. The callee may still carry out what it has received. */
  reset(): void;
  /**
   * Ends one direction. Its receiver learns that, and what the sender sends there from now on is lost. The other
   * direction goes on.
   */
  end(direction: Direction): void;
  /** Is a request in flight, or a transaction open? Absent where no requests are read. */
  isBusy?(): boolean;
}

/**
 * What passes from the caller to the callee, and back. A protocol reads both sockets through them, so that faults reach
 * every connection.
 */
export interface Directions {
  readonly request: Flow;
  readonly response: Flow;
}

/** The link of a connection, as a protocol sees it. */
export interface Link {
  readonly edge: EdgeName;
  readonly target: Address;
  /** The only way to the callee: the link may have connected already, or may have to encrypt. */
  readonly dial: Dial;
  /** The number of the connection in the run. */
  readonly connection: number;
  readonly directions: Directions;
  readonly headerNames: HeaderNames;
  readonly classify: Classify | undefined;
  /** Takes the id of a server action of Next.js. */
  readonly actionNameOf?: ((id: string) => string | undefined) | undefined;
  /** What the ids of journeys begin with. Absent in a run without journeys. */
  readonly idPrefix?: string | undefined;
  /** Nanoseconds since the run began. */
  now(): number;
  /** `isAnswered`: it got no action when it arrived, and now its response begins. See `FaultRule.read`. */
  decide(request: RequestView, isAnswered?: boolean, firstBytes?: Buffer, ofBody?: Buffer): FaultAction | undefined;
  /** `isUnderstood`: they belong to no request, as a handshake does. Otherwise a request could hide in them. */
  decideBytes(direction: Direction, bytes: number, isUnderstood?: boolean): ByteAction | undefined;
  record(record: UnnumberedRecord, mail?: SentMail, objects?: readonly ObjectEvent[]): void;
  /** No more requests can be found on this connection. */
  wentDark(why: Darkness): void;
  /** What `create` has returned for this run. Some things that a protocol learns on one connection hold on others. */
  shared<State>(create: () => State): State;
  /** The callee refused a connection. Callers are refused too from now on, until it accepts one. */
  refused(): void;
  /** `false` once the links are being closed. Then no new connection may be opened. */
  isOpen(): boolean;
  /** Registers a connection, so that it is aborted when the links are closed. */
  opened(connection: LinkConnection): void;
  closed(connection: LinkConnection): void;
}

/** A link as all its connections have it in common. */
export interface SharedLink extends Omit<Link, 'connection' | 'directions' | 'decide' | 'decideBytes' | 'wentDark'> {
  nextConnection(): number;
}

/** All that each side of a connection has sent so far. */
export interface FirstBytes {
  readonly fromCaller: Buffer;
  readonly fromCallee: Buffer;
}

export interface LinkProtocol {
  readonly name: string;
  /** One sentence, for `harness list protocols`. */
  readonly description: string;
  /** What faults can do to its requests. Empty if it names no requests. */
  readonly actions: readonly FaultAction['does'][];
  /** Each request has a command, which is its kind if the target names no other. */
  readonly hasCommands?: true;
  /**
   * Does a connection that begins so speak this protocol? `undefined`: more bytes are needed. These pass meanwhile, so
   * the answer must come before the first request is complete.
   */
  readonly recognise?: (first: FirstBytes) => boolean | undefined;
  /** It names no protocol, so each connection is given to the one that recognises it. */
  readonly standsForAny?: true;
  /**
   * For a protocol that begins in plain text and may then switch to TLS: how many of the first bytes of each side only
   * ask for that. If the proxy opens TLS, the reader never sees them. `false`: the caller doesn't ask. `undefined`:
   * more bytes are needed.
   */
  readonly upgrade?: (
    first: FirstBytes,
  ) => { readonly fromCaller: number; readonly fromCallee: number } | false | undefined;
  /** Its name in the handshake of TLS, if servers insist on one. */
  readonly alpn?: string;
  /** Takes over a caller's connection. */
  accept(caller: Socket, link: Link): CallerConnection;
}
