/**
 * Hands the connections of one link to one port over to a protocol, and records them independently of what is spoken
 * there.
 */
import type { Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Direction } from '../core/contracts/links.ts';
import type { ConnectionRecord } from '../core/evidence/index.ts';
import { defined } from '../core/util/defined.ts';
import type { Breakable, Breaks } from './breaks.ts';
import { Flow } from './bytes/flow.ts';
import { bytes as unread } from './bytes/protocol.ts';
import type { Dial } from './dial.ts';
import { LinkSocket } from './link-socket.ts';
import type { Candidates } from './opening/choose.ts';
import { type LinkTls, Opening } from './opening/index.ts';
import type { PartitionSwitch } from './partition-switch.ts';
import type { CallerConnection, Directions, Link, SharedLink } from './protocol.ts';
import type { Rules, Spoken } from './rules.ts';

const byteLabels = { delay: 'delayed', reset: 'reset', lose: 'turn-lost' } as const;
/** After bytes that belong to no request, as in a login or under TLS, a connection counts as busy for so long. */
const busyAfterBytesNs = 100e6;

export interface ConnectionRecorderOptions {
  readonly link: SharedLink;
  readonly switches: Readonly<Record<Direction, PartitionSwitch>>;
  readonly candidates: Candidates;
  readonly tls: LinkTls;
  readonly rules: Rules;
  readonly breaks: Breaks;
  onClosed(record: ConnectionRecord): void;
}

/** What is learned of a connection while it lasts. */
interface Seen {
  readonly connection: number;
  spoken: Spoken;
  tlsProblem?: string;
  /** When the last bytes passed that belong to no request. Absent: a request has come since. */
  bytesAt?: number | undefined;
}

export class ConnectionRecorder {
  readonly #options: ConnectionRecorderOptions;
  /** By the numbers of the connections. */
  readonly #open = new Map<number, Breakable>();
  /** Their callers have hung up. The socket stays open while a fault holds their request. */
  readonly #halfClosed = new Set<number>();
  #hasCarriedBytes = false;

  constructor(options: ConnectionRecorderOptions) {
    this.#options = options;
  }

  /** The connections that are open. */
  get open(): Iterable<Breakable> {
    return this.#open.values();
  }

  isOpen(connection: number): boolean {
    return this.#open.has(connection) && !this.#halfClosed.has(connection);
  }

  /** Has any connection of the link carried a byte so far? */
  get hasCarriedBytes(): boolean {
    this.#hasCarriedBytes ||= [...this.open].some((connection) => connection.hasCarriedBytes());
    return this.#hasCarriedBytes;
  }

  accept(caller: Socket): void {
    const { link, switches, candidates, breaks } = this.#options;
    const directions = { request: new Flow(switches.request), response: new Flow(switches.response) };
    const faults = new Set<string>();
    let connection: CallerConnection | undefined;
    let isLost = false;
    const seen: Seen = { connection: link.nextConnection(), spoken: candidates.declared };
    const endedBefore: Direction[] = [];
    const breakable: Breakable = {
      edge: link.edge,
      port: link.target.port,
      number: seen.connection,
      directions,
      faults,
      // What a caller of this process writes is counted as read at once, even if the connection is reset unread.
      hasCarriedBytes: () => connection !== undefined && caller.bytesRead + LinkSocket.bytesWrittenTo(caller) > 0,
      isIdle: () =>
        this.isOpen(seen.connection) &&
        caller.writable &&
        breakable.hasCarriedBytes() &&
        connection?.isBusy?.() !== true &&
        (seen.bytesAt === undefined || link.now() - seen.bytesAt >= busyAfterBytesNs),
      connection: {
        reset: () => {
          isLost = true;
          if (connection === undefined) caller.resetAndDestroy();
          else connection.reset();
        },
        end: (direction) => {
          if (connection === undefined) endedBefore.push(direction);
          else connection.end(direction);
        },
      },
    };
    this.#record(caller, breakable, seen, () => isLost);
    breaks.opened(breakable, this.hasCarriedBytes);
    if (isLost) return;
    connection = this.#start(caller, seen, (dial) => this.#linkOf(directions, faults, seen, dial));
    for (const direction of endedBefore) connection.end(direction);
  }

  #start(caller: Socket, seen: Seen, linkWith: (dial: Dial) => Link): CallerConnection {
    const { candidates, tls } = this.#options;
    const link = linkWith(this.#options.link.dial);
    if (candidates.declared === unread) return unread.accept(caller, link);
    return new Opening(caller, {
      link,
      candidates,
      tls,
      start: (protocol, socket, dial) => {
        if (protocol !== unread) seen.spoken = protocol;
        return protocol.accept(socket, linkWith(dial));
      },
      tlsFailed: (problem) => {
        seen.tlsProblem ??= problem;
      },
    });
  }

  #record(caller: Socket, breakable: Breakable, seen: Seen, isReset: () => boolean): void {
    const { link, onClosed } = this.#options;
    const openedAt = link.now();
    let failed = false;
    this.#open.set(seen.connection, breakable);
    caller.on('error', () => {
      failed = true;
    });
    caller.on('end', () => this.#halfClosed.add(seen.connection));
    caller.on('close', () => {
      this.#halfClosed.delete(seen.connection);
      this.#open.delete(seen.connection);
      this.#hasCarriedBytes ||= breakable.hasCarriedBytes();
      onClosed({
        edge: `${link.edge.from}->${link.edge.to}`,
        port: link.target.port,
        connection: seen.connection,
        protocol: seen.spoken.name,
        ...defined({ dark: seen.spoken.dark, tlsProblem: seen.tlsProblem }),
        openedAt,
        closedAt: link.now(),
        requestBytes: caller.bytesRead,
        responseBytes: LinkSocket.bytesWrittenTo(caller),
        ended: failed || isReset() ? 'reset' : 'closed',
        faults: [...breakable.faults],
      });
    });
  }

  /** The link as one of its connections sees it. It notices what faults do to the connection. */
  #linkOf(directions: Directions, faults: Set<string>, seen: Seen, dial: Dial): Link {
    const { link, rules } = this.#options;
    const { edge, target, headerNames, classify, now, record, refused, isOpen, opened, closed, shared } = link;
    let hasCallerSpoken = false;
    /** A request that is no work has asked for an upgrade, as hot reload does. So what follows is none either. */
    let isIdle = false;
    // Spelled out, because `...` in front of other properties takes V8 much longer.
    return {
      edge,
      target,
      dial,
      headerNames,
      classify,
      actionNameOf: link.actionNameOf,
      idPrefix: link.idPrefix,
      now,
      record,
      refused,
      isOpen,
      opened,
      closed,
      shared,
      directions,
      connection: seen.connection,
      wentDark: (why) => {
        seen.spoken = { dark: why, ...seen.spoken };
      },
      decide: (request, isAnswered = false, firstBytes = undefined, ofBody = undefined) => {
        seen.bytesAt = undefined;
        isIdle = request.purpose === 'idle' && request.headers['upgrade'] === 'websocket';
        const action = isAnswered
          ? rules.decideAtResponse(request)
          : rules.decide(request, seen.spoken, firstBytes, ofBody);
        if (action !== undefined) faults.add(action.label);
        return action;
      },
      decideBytes: (direction, bytes, isUnderstood = false) => {
        if (!isIdle) seen.bytesAt = now();
        const endsTurn = hasCallerSpoken && direction === 'response' && !isUnderstood && !isIdle;
        hasCallerSpoken = direction === 'request' && !isUnderstood;
        const action = faults.has(byteLabels.lose)
          ? undefined
          : rules.decideBytes(edge, seen.spoken, direction, bytes, isUnderstood, endsTurn);
        if (action !== undefined) faults.add(byteLabels[action.does]);
        return action;
      },
    };
  }

  /** Resolves once every connection that is open now is on record. */
  async allClosed(): Promise<void> {
    while (this.#open.size > 0) await nextTurn();
  }

  /** A fault cuts the link. */
  cut(): void {
    for (const { faults } of this.open) faults.add('cut');
  }
}
