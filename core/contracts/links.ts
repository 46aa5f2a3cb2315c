import type { Socket } from 'node:net';
import type { Effect, RequestFacts, TrafficRecord } from '../evidence/index.ts';
import type { SentMail } from './mails.ts';
import type { ObjectEvent } from './objects.ts';

/** The address that a connection goes to. */
export interface Address {
  readonly host: string;
  readonly port: number;
  /** The address that the callee sees as its caller's. Absent: the system chooses. */
  readonly localAddress?: string;
}

/** Two steps, so that the protocol can listen to the socket first, and wait while the link is cut. */
export interface Dialling {
  /** Emits `connect` once the callee has accepted. What is written after `connect()` waits for that. */
  readonly socket: Socket;
  connect(): Socket;
}

export interface Callee extends Address {
  /** Reaches it where no route leads to its address. A refusal is an error with the code `ECONNREFUSED`. */
  readonly dial?: () => Dialling;
}

/** A connection that has arrived in the network of a node. */
export interface Arrival {
  /** Absent: the caller is no node. */
  readonly from: string | undefined;
  /** A node, a stand-in, or a host of `ComposeProject.outside`. */
  readonly to: string;
  /** Leads on to the node, which then sees the caller's address. */
  readonly callee: Callee;
  readonly caller: Socket;
}

/** Names a link by its caller and its receiver. Callers are nodes, and also `client` and `harness`. */
export interface EdgeName {
  readonly from: string;
  readonly to: string;
}

/**
 * What a fault does to bytes that belong to no request that the proxy knows: another protocol, an upgraded connection,
 * a message that it doesn't understand.
 */
export type ByteAction =
  | {
      readonly does: 'delay';
      readonly ms: number;
      /** Once this settles, nothing waits any longer. */
      readonly until: Promise<void>;
      /** Called when the bytes are passed on, with the time that they waited. */
      passed(afterMs: number): void;
    }
  /** Resets the connection on both sides. */
  | { readonly does: 'reset' }
  /** These bytes and all behind them are lost. The sender is still read, so that it finishes what it is doing. */
  | { readonly does: 'lose'; readonly loss: Loss };

/**
 * What a caller gets in place of a response; clients react differently to each. `close` is an orderly end. Silence ends
 * with a reset when the caller hangs up, or when `until` settles.
 */
export type Loss =
  | { readonly how: 'reset' | 'close' }
  | { readonly how: 'silence'; readonly until: Promise<void> }
  /** Only where the protocol can `answer`. */
  | { readonly how: 'answer'; readonly response: InjectedResponse };

/**
 * What only the reader of a protocol can do, by changing bytes. `fail`: the caller gets an error, and the server is
 * left in a state that this error allows. `deadlock`: the same, with a database's error for a deadlock. `redeliver`: an
 * acknowledgement has no effect, and the broker delivers again.
 */
export type Rewrite = 'fail' | 'deadlock' | 'redeliver';

/** What is known of a request before its response. */
export interface RequestMeaning extends Omit<RequestFacts, 'effect'> {
  /** It asks for a change. Only the response tells whether there was one. */
  readonly mayWrite?: boolean;
  /** It asks for work that is mostly not there, and writes only if there is some. */
  readonly isPoll?: boolean;
  /** Further values of `kind` that mean it, such as `INSERT` for `WITH … INSERT`. */
  readonly otherKinds?: readonly string[];
  /** No response will come. */
  readonly isOneWay?: boolean;
  /** The rewrites that are possible for it. */
  readonly offers?: readonly Rewrite[];
}

/** The request head as the proxy saw it, before anything is forwarded. */
export interface RequestView extends RequestMeaning {
  readonly edge: EdgeName;
  readonly protocol?: string;
  readonly connection?: number;
  readonly method: string;
  readonly path: string;
  /** Lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  /** From the target's classification of the path. */
  readonly kind?: string;
  readonly key?: string;
  readonly step?: string;
  /** What the protocol itself calls the request, such as `COMMIT`. Absent in HTTP/1. */
  readonly command?: string;
  readonly idempotencyKey?: string;
  readonly fenceScope?: string;
  readonly fencingToken?: number;
  readonly attempt?: number;
  /** See `TrafficRecord.round`. */
  readonly round?: number;
  readonly receivedAt: number;
  /** The first parts, as they arrive. Only of a customer's write by HTTP/1, in a run with journeys. */
  bodyParts?: Uint8Array[];
  /** A rule may set this without acting, so that faults still meet the request. Only HTTP/1 heeds it. */
  copies?: Copies;
  /** The same. It is called once no fault holds the request, which is forwarded when it resolves. */
  turn?: () => Promise<void>;
  /** The same, for all protocols. It gets the bytes of the response as they come, and must copy what it keeps. */
  readResponse?: (bytes: Buffer) => void;
}

/** Gets a way to send copies of a request, any number of times. It sends none of one that is too large, or cut off. */
interface Copies {
  take?(deliver: Deliver): void;
  /** The request is forwarded only after this. */
  before?(deliver: Deliver): Promise<void>;
}

/** What a fault does to one request. `label` is written to the `faults` of its traffic record, for example `held`. */
export type FaultAction = { readonly label: string } & (
  | Hold
  | Delay
  | Slow
  | { readonly does: 'refuse'; readonly afterMs?: number; readonly how?: 'reset' | 'close' }
  | { readonly does: 'answer'; readonly response: InjectedResponse; readonly afterMs?: number }
  | LoseResponse
  | Silence
  | Repeat
  | Capture
  | { readonly does: Rewrite }
);

/** Delivers the request, reads and records the whole response, then drops it and ends the caller's connection. */
interface LoseResponse {
  readonly does: 'lose-response';
  /** A response that begins after this returns `true` passes. Absent: it never does. */
  isHealed?(): boolean;
  /** Default: a reset. */
  readonly loss?: Loss;
  /** The request waits for this first. HTTP/1 doesn't. */
  readonly heldUntil?: Promise<void> | undefined;
  /**
   * Decides once the response shows how the request ended, while the response waits. `pass` lets it go on as touched
   * by the fault, and `undefined` as untouched. `seen` is `undefined` if the response is too long to wait for.
   */
  choose?(seen: SeenResponse | undefined): Choice | Promise<Choice>;
}

export type Choice = Loss | 'pass' | undefined;

export interface SeenResponse extends RequestFacts {
  readonly status: number;
  readonly effect: Effect;
}

/** Forwards the request only once `until` settles, even if the caller has gone by then. */
interface Hold {
  readonly does: 'hold';
  readonly until: Promise<void>;
  /** Is asked then. If so, the request is never forwarded, and the caller's connection is reset. */
  isLost?(): boolean;
  /**
   * The request counts as not sent yet, so it is not in flight meanwhile. In HTTP/1 it then arrives anew, if its caller
   * is still there, and all rules are asked again.
   */
  readonly isDeferred?: true;
}

/**
 * Waits before the request is forwarded, and before the response is returned. Once `until` settles, nothing waits any
 * longer.
 */
interface Delay {
  readonly does: 'delay';
  readonly requestMs: number;
  readonly responseMs: number;
  readonly until: Promise<void>;
}

/**
 * Delays bytes for as long as a slow link needs for them. The proxy calls `transferMs` for each part that it passes on.
 * In HTTP/1 the request is one part: it waits until all of it has arrived, or until it is too large to keep.
 */
interface Slow {
  readonly does: 'slow';
  transferMs(way: 'request' | 'response', bytes: number): number;
  readonly until: Promise<void>;
}

/**
 * The proxy doesn't forward the request. The caller gets no response until it gives up, or until `until` settles and
 * the proxy resets it.
 */
interface Silence {
  readonly does: 'silence';
  readonly until: Promise<void>;
}

/**
 * Delivers the request a second time, over a new connection: after the first delivery has ended, or while it is in
 * progress. The second response is dropped. The second delivery has its own traffic record with the faults
 * `[label, 'copy']`, because the caller did not send it.
 *
 * A changed body is delivered only after the first delivery got a 2xx response. Otherwise the receiver could connect
 * the idempotency key with the changed body, and refuse the caller's own. If `change` returns `undefined`, there is no
 * second delivery.
 */
type Repeat =
  | { readonly does: 'repeat'; readonly when: 'afterwards' | 'meanwhile' }
  | { readonly does: 'repeat-changed'; change(body: Buffer): Buffer | undefined };

/**
 * Keeps the request from the callee. Once it has arrived in full, the caller gets `response`, or else a reset, and
 * `take` gets two copies of it, each to be sent once. Each has a traffic record like a second delivery. Too large a
 * request has no copies.
 */
interface Capture {
  readonly does: 'capture';
  readonly response?: InjectedResponse;
  take(copies: readonly [Deliver, Deliver]): void;
}

/** Sends a copy over a new connection. */
export type Deliver = () => Promise<Delivered>;

export interface Delivered extends Partial<Pick<TrafficRecord, 'status' | 'outcome' | 'answer'>> {
  /** In HTTP/1: the first bytes of the response, with its head. */
  readonly beginning?: string;
}

export interface InjectedResponse {
  readonly status: number;
  /** Without `content-length`; the proxy adds it. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/**
 * Tells what a request means; only the target knows this. Headers have lower-case names. For the properties see
 * `TrafficRecord`.
 */
export type Classify = (
  method: string,
  path: string,
  headers: Readonly<Record<string, string>>,
) => { readonly kind?: string; readonly key?: string; readonly step?: string };

/**
 * A proxy calls `decide` once the head of a request is complete, so that requests without a fault can stream. Only what
 * may be GraphQL or a call of AWS waits for its body. The first rule that returns an action decides. A held request is
 * read to its end, and delivered on release even if its caller has gone by then.
 */
export interface FaultRule {
  readonly id: string;
  decide(request: RequestView): FaultAction | undefined;
  /**
   * Gets each request of a caller with its first bytes, whatever other rules do. It must copy what it keeps. In HTTP/1
   * those are its head, and `ofBody` is what has come behind that so far.
   */
  read?(request: RequestView, firstBytes: Buffer, ofBody?: Buffer): void;
  /**
   * A long poll may have arrived before the rule. So this is asked when the response to a request without a fault
   * begins; in HTTP/1, only of a poll. It can only lose that response.
   */
  decideAtResponse?(request: RequestView): FaultAction | undefined;
  /** As `decide`, for bytes without a request. Absent: the fault is aimed at requests, and lets them pass. */
  decideBytes?(edge: EdgeName, direction: Direction, bytes: number): ByteAction | undefined;
  /**
   * Where no requests can be found, a turn is bytes of the caller and then bytes of the callee. This is asked at the
   * first of the callee's, and may lose them.
   */
  decideTurn?(edge: EdgeName): Loss | undefined;
  /**
   * What `decide` returns, for a fault that does just one thing. It is then asked only where the protocol of the link
   * can do that.
   */
  readonly does?: FaultAction['does'];
  /**
   * Called instead of `decide` and `decideBytes` for what the fault can't be aimed at. `spoken` is the name of the
   * protocol, or says that it is another.
   */
  passedOver?(edge: EdgeName, spoken: string): void;
}

/** Which way bytes go on a link: from the caller to the callee, or back. */
export type Direction = 'request' | 'response';

/** A cut of links, open connections included. */
export interface LinkCut {
  /** `from->to` of each link that is cut. Links that are first used during the cut are added. */
  readonly links: readonly string[];
  /**
   * Lets everything go that has waited. Returns how many links had something waiting, without those on which no byte
   * was ever sent.
   */
  heal(): number;
}

export interface OpenConnection {
  readonly edge: EdgeName;
  /** The port of the callee. */
  readonly port: number;
  /** As in the records of its requests. */
  readonly number?: number;
  /** It was opened while the fault lasted. */
  readonly isNew: boolean;
  /** It has carried bytes. A new one has had no chance to, so it is in use if its link has carried some. */
  readonly isInUse: boolean;
}

/** Breaks connections, whatever is spoken there. */
export interface ConnectionFault {
  /** The direction that ends, or whose bytes are counted. */
  readonly direction: Direction;
  /**
   * So many bytes still pass in this direction. With 0, a connection breaks at once, and a new one never reaches the
   * callee.
   */
  readonly afterBytes: number;
  /** The other direction goes on. Otherwise both sides are reset. */
  readonly oneWay: boolean;
  /** Is asked once for each connection that is open or opens. */
  chooses(connection: OpenConnection): boolean;
  /** Called when the connection breaks. */
  broke(connection: OpenConnection): void;
}

/** The proxies as nemeses see them. */
export interface FaultPlane {
  /**
   * Lets nothing pass in these directions of each link, whatever is spoken there. Callers can still connect, and get
   * silence. What they send arrives after healing; but a caller that connected during the cut and has left by then
   * never reached the callee.
   */
  cut(directionsOf: (edge: EdgeName) => readonly Direction[]): LinkCut;
  /** Returns a function that ends this. Connections that are broken by then stay so. */
  breakConnections(fault: ConnectionFault): () => void;
  /**
   * Adds a rule for requests that arrive from now on. Returns a function that removes the rule; calling it twice does
   * nothing more.
   */
  addRule(rule: FaultRule): () => void;
  /**
   * Calls `listener` for every request that has ended, with its mail if it is one, or what it has done to objects of
   * S3. Returns a function that stops this.
   */
  onTraffic(listener: (record: TrafficRecord, mail?: SentMail, objects?: readonly ObjectEvent[]) => void): () => void;
  /** Does this link have a proxy? Then the harness sees every request on it. */
  watches(edge: EdgeName): boolean;
}
