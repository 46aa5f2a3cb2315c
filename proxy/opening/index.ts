/**
 * The beginning of a connection, before a protocol reads it. The proxy connects to the callee at once, listens to the
 * side that speaks first, opens TLS where it has the key, and then hands both sockets to the protocol.
 */
import type { Socket } from 'node:net';
import type { Direction } from '../../core/contracts/links.ts';
import type { Dial } from '../dial.ts';
import type { CallerConnection, Link, LinkProtocol } from '../protocol.ts';
import { Timers } from '../timers.ts';
import { decrypt, encrypt, encrypting, type TlsIdentity } from '../tls/sockets.ts';
import { type Candidates, type Choice, choose, withoutMore } from './choose.ts';
import { Transcript } from './transcript.ts';

/** After a refusal, the first request may still be on its way. Wait for it, so that the attempt is recorded. */
const refusalGraceMs = 25;

export interface LinkTls {
  /** With it the proxy opens TLS, and encrypts again for the callee. Without it TLS passes unread. */
  readonly identity?: TlsIdentity;
  /** The callee expects TLS, and the proxy adds it for callers that speak without. */
  readonly encrypts?: boolean;
  /** A caller has refused the certificate of `identity` with an alert. */
  readonly onDistrust?: () => void;
}

export interface OpeningOptions {
  readonly link: Pick<Link, 'dial' | 'directions' | 'refused' | 'wentDark' | 'opened' | 'closed'>;
  readonly candidates: Candidates;
  readonly tls: LinkTls;
  /** Lets the protocol take over. It reaches the callee through `dial`. */
  start(protocol: LinkProtocol, caller: Socket, dial: Dial): CallerConnection;
  /** One side did not accept the TLS of the proxy. */
  tlsFailed(problem: string): void;
}

export class Opening implements CallerConnection {
  readonly #link: OpeningOptions['link'];
  readonly #timers = new Timers();
  readonly #ended: Direction[] = [];
  readonly #options: OpeningOptions;
  #candidates: Candidates;
  #tls: LinkTls;
  #dial: Dial;
  #caller: Socket;
  #callee: Socket;
  #calleeIs: 'connecting' | 'connected' | 'refused' = 'connecting';
  #transcript = new Transcript();
  #holdFrom: number | undefined;
  /** Absent during the handshakes of TLS, and after the opening. */
  #stopListening: (() => void) | undefined;
  #next: CallerConnection | undefined;
  #isClosed = false;

  constructor(caller: Socket, options: OpeningOptions) {
    const { socket, connect } = options.link.dial();
    this.#options = options;
    this.#link = options.link;
    this.#candidates = options.candidates;
    this.#tls = options.tls;
    this.#dial = options.link.dial;
    this.#caller = caller;
    this.#callee = socket;
    this.#link.opened(this);
    this.#listen();
    connect();
  }

  abort(): void {
    if (this.#next === undefined) this.#close((socket) => socket.destroy());
    else this.#next.abort();
  }

  isBusy(): boolean {
    return this.#next === undefined || this.#next.isBusy?.() === true;
  }

  reset(): void {
    if (this.#next === undefined) this.#close((socket) => socket.resetAndDestroy());
    else this.#next.reset();
  }

  end(direction: Direction): void {
    if (this.#next === undefined) {
      this.#ended.push(direction);
      this.#link.directions[direction].pass(() => this.#receiverOf(direction).end());
    } else this.#next.end(direction);
  }

  #close(closeSocket: (socket: Socket) => void): void {
    this.#isClosed = true;
    this.#leave();
    for (const socket of [this.#caller, this.#callee]) closeSocket(socket);
    this.#link.closed(this);
  }

  #receiverOf(direction: Direction): Socket {
    return direction === 'request' ? this.#callee : this.#caller;
  }

  #listen(): void {
    const stops = [this.#listenTo(this.#caller, 'request'), this.#listenTo(this.#callee, 'response')];
    const onConnect = (): void => {
      this.#calleeIs = 'connected';
    };
    const callee = this.#callee.on('connect', onConnect);
    this.#stopListening = () => {
      callee.off('connect', onConnect);
      for (const stop of stops) stop();
    };
  }

  #listenTo(socket: Socket, direction: Direction): () => void {
    const onData = (bytes: Buffer): void => {
      this.#transcript.add(direction, bytes);
      this.#follow(choose(this.#transcript.first, this.#candidates, this.#tls.identity !== undefined), direction);
    };
    // The protocol knows how to pass on an end, so it takes over and is told again.
    const handOver = (event: 'end' | 'error', error?: Error): void => {
      this.#follow(withoutMore(this.#transcript.first, this.#candidates), direction, false);
      socket.emit(event, error);
    };
    const onEnd = (): void => handOver('end');
    const onError = (error: NodeJS.ErrnoException): void => {
      if (direction === 'response' && this.#calleeIs === 'connecting') this.#onRefused(error);
      else handOver('error', error);
    };
    socket.on('data', onData).on('end', onEnd).on('error', onError).on('error', ignore);
    return () => void socket.off('data', onData).off('end', onEnd).off('error', onError);
  }

  #leave(): void {
    this.#stopListening?.();
    this.#stopListening = undefined;
    this.#timers.clear();
  }

  #onRefused({ code }: NodeJS.ErrnoException): void {
    const { response } = this.#link.directions;
    this.#calleeIs = 'refused';
    if (code === 'ECONNREFUSED') this.#link.refused();
    this.#timers.after(refusalGraceMs, () => response.pass(() => void (this.#next ?? this.reset())));
  }

  /** `mayEncrypt` is false once a side has left: TLS would not learn of that. */
  #follow(choice: Choice, direction: Direction, mayEncrypt = true): void {
    const { identity, encrypts = false } = this.#tls;
    const lacksTls = encrypts && mayEncrypt && this.#transcript.first.fromCallee.length === 0;
    if (choice.does === 'wait') {
      if (choice.protocol !== undefined) this.#candidates = { ...this.#candidates, declared: choice.protocol };
      this.#holdFrom = choice.holdFrom ?? (lacksTls ? 0 : undefined);
      this.#link.directions[direction].pass(() => {
        if (this.#stopListening === undefined) return;
        this.#transcript.pass(
          direction,
          this.#receiverOf(direction),
          direction === 'request' ? this.#holdFrom : undefined,
        );
      });
      return;
    }
    this.#leave();
    if (choice.does === 'read') {
      const { protocol, dark } = choice;
      if (dark !== undefined) this.#link.wentDark(dark);
      if (lacksTls && dark === undefined && protocol.upgrade === undefined) this.#encrypt(protocol);
      this.#handOver(protocol);
    } else if (identity !== undefined) this.#whenUncut(() => this.#open(choice, identity));
  }

  #handOver(protocol: LinkProtocol): void {
    const dial = this.#dial;
    // After a refusal the protocol dials again, and so records the refused request.
    const callee = this.#calleeIs === 'refused' ? undefined : this.#callee;
    let unused = callee;
    const next = this.#options.start(protocol, this.#caller, () => {
      const socket = unused;
      unused = undefined;
      return socket === undefined ? dial() : { socket, connect: () => socket };
    });
    this.#next = next;
    this.#link.closed(this);
    if (this.#calleeIs === 'connected') callee?.emit('connect');
    for (const direction of this.#ended) next.end(direction);
    this.#transcript.replay(this.#caller, callee);
  }

  #encrypt({ alpn }: LinkProtocol): void {
    const wishes = { alpn: alpn === undefined ? [] : [alpn] };
    this.#dial = encrypting(this.#dial, wishes);
    if (this.#calleeIs === 'refused') return;
    this.#callee = encrypt(this.#callee, wishes);
    this.#callee.on('error', (error) => this.#noteTls('callee', error));
    this.#calleeIs = 'connecting';
  }

  /** The callee comes first, because the caller must be offered the protocol that the callee chooses (ALPN). */
  #open({ wishes, upgrade }: Extract<Choice, { does: 'open' }>, identity: TlsIdentity): void {
    const { fromCaller, fromCallee } = this.#transcript.first;
    this.#transcript.pass('response', this.#caller);
    this.#transcript.pass('request', this.#callee, upgrade?.fromCaller ?? 0);
    const callee = encrypt(this.#callee, wishes);
    const fail = (): void => this.#link.directions.response.pass(() => void (this.#callee === callee || this.reset()));
    callee.on('end', fail).on('close', fail);
    callee.on('error', (error: NodeJS.ErrnoException) => {
      this.#noteTls('callee', error);
      if (error.code === 'ECONNREFUSED') this.#link.refused();
    });
    const ready = (caller: Socket): void => {
      caller.on('error', ignore);
      if (this.#isClosed || callee.readableEnded || callee.destroyed) return;
      this.#tls = {};
      if (upgrade === undefined) this.#dial = encrypting(this.#dial, wishes);
      else this.#candidates = { ...this.#candidates, declared: upgrade.protocol };
      this.#caller = caller;
      this.#callee = callee;
      this.#calleeIs = 'connected';
      // The reader sees the conversation as if it had never asked for TLS.
      this.#transcript = new Transcript(fromCallee.subarray(upgrade?.fromCallee));
      this.#listen();
    };
    const failed = (error: NodeJS.ErrnoException): void => {
      if (/ALERT_.*(?:UNKNOWN_CA|CERTIFICATE)/.test(error.code ?? '')) this.#tls.onDistrust?.();
      this.#noteTls('caller', error);
      this.#link.directions.request.pass(() => this.reset());
    };
    callee.once('secureConnect', () =>
      this.#whenUncut(() => {
        const alpn = callee.alpnProtocol || undefined;
        decrypt(this.#caller, { identity, hello: fromCaller.subarray(upgrade?.fromCaller), alpn, ready, failed });
      }),
    );
  }

  /** A handshake needs both directions. What either side sends meanwhile waits in its socket. */
  #whenUncut(then: () => void): void {
    const { request, response } = this.#link.directions;
    this.#caller.pause();
    request.pass(() =>
      response.pass(() => {
        if (this.#isClosed) return;
        if (this.#caller.destroyed || this.#caller.readableEnded || this.#callee.destroyed) this.reset();
        else then();
      }),
    );
  }

  /** Only OpenSSL's own errors. A connection that ends in the handshake may have been ended by a fault. */
  #noteTls(side: 'caller' | 'callee', { code }: NodeJS.ErrnoException): void {
    if (code?.startsWith('ERR_SSL_') === true)
      this.#options.tlsFailed(`with the ${side}: ${code.slice('ERR_SSL_'.length).toLowerCase().replaceAll('_', ' ')}`);
  }
}

function ignore(): void {
  // Without a listener, an error between two owners of the socket would end the process.
}
