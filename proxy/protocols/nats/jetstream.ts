/** JetStream has no operations of its own. It is spoken in messages, on subjects that begin with `$JS`. */
import type { ResponseSummary } from '../../messages/index.ts';

export interface StoredMessage {
  readonly stream: string;
  readonly consumer: string;
  /** With this one. */
  readonly deliveries: number;
  readonly sequence: string;
  /** The same in each delivery to one consumer. With its time, because a stream that lost writes reuses sequences. */
  readonly identity: string;
}

/**
 * A delivery names this subject for its ack:
 * `$JS.ACK.stream.consumer.deliveries.sequence.consumerSequence.time.pending`. A newer form has a domain and an account
 * before the stream.
 */
export function messageOf(ackSubject: string): StoredMessage | undefined {
  if (!ackSubject.startsWith('$JS.ACK.')) return undefined;
  const tokens = ackSubject.split('.');
  if (tokens.length !== 9 && tokens.length < 11) return undefined;
  const [stream = '', consumer = '', deliveries, sequence = '', , time] = tokens.slice(tokens.length === 9 ? 2 : 4);
  const identity = `${stream}/${consumer}/${sequence}@${time}`;
  return { stream, consumer, deliveries: Number(deliveries), sequence, identity };
}

export type AckCommand = 'ack' | 'nak' | 'progress' | 'term';

/** What a message to an ack subject asks for. `+NXT` is an ack that also pulls. */
export function ackCommandOf(payload: Buffer): AckCommand {
  const word = payload.toString('latin1', 0, 4);
  if (word === '-NAK') return 'nak';
  if (word === '+WPI') return 'progress';
  return word === '+TER' ? 'term' : 'ack';
}

const api =
  /^\$JS\.(?:[^.]+\.)?API\.(INFO|(?:STREAM|CONSUMER|DIRECT|META|SERVER|ACCOUNT)\.(?:(?:MSG|DURABLE|LEADER|PEER)\.)?[A-Z]+)(?:\.([^.]+))?/;

/** `call`: as in `STREAM.CREATE`. The name of a consumer is left out, since clients make up random ones. */
export function apiCallOf(subject: string): { readonly call: string; readonly stream: string } | undefined {
  const [, call, stream = ''] = api.exec(subject) ?? [];
  return call === undefined ? undefined : { call, stream };
}

const done: ResponseSummary = { status: 200 };
/** Any service may respond with JSON. These are the beginnings of JetStream's. */
const ofJetStream = /^\{"(?:stream":|error":\{|type":"io\.nats\.jetstream\.)/;

interface ApiResponse {
  readonly stream?: unknown;
  readonly seq?: unknown;
  readonly duplicate?: unknown;
  readonly success?: unknown;
  readonly error?: { readonly code?: unknown; readonly err_code?: unknown } | null;
}

function parse(payload: Buffer): ApiResponse {
  const text = payload.toString('utf8');
  try {
    return ofJetStream.test(text) && text.endsWith('}') ? (JSON.parse(text) as ApiResponse) : {};
  } catch {
    return {};
  }
}

/** Only JetStream says whether a request took effect. What a service responds leaves that open. */
export function answerIn(payload: Buffer): ResponseSummary {
  const { stream, seq, duplicate, success, error } = parse(payload);
  if (typeof error?.code === 'number' && typeof error.err_code === 'number') {
    const problem = String(error.err_code);
    // A message that the server failed to store may be on some of its replicas.
    const isRefusal = error.code >= 400 && error.code < 500;
    return isRefusal ? { status: error.code, problem, effect: 'none' } : { status: 503, problem };
  }
  if (typeof stream === 'string' && typeof seq === 'number' && seq > 0)
    return { status: 200, effect: duplicate === true ? 'none' : 'applied', ids: [String(seq)] };
  return success === true ? { status: 200, effect: 'applied' } : done;
}
