/**
 * Reads the protocol between Kafka's brokers and their clients. Responses come in the order of the requests. Of most
 * APIs, and of versions without a layout, it reads only the header, so it never sees a login.
 */
import type { Rewrite } from '../../../core/contracts/links.ts';
import { type Frame, Frames, notUnderstood } from '../../messages/frames.ts';
import type { MessageReader, Part, ReaderContext, Rewriting } from '../../messages/index.ts';
import { type Api, apiWith } from './apis.ts';
import { createCluster } from './cluster.ts';
import { expireSession, timeOut } from './failures.ts';
import type { Version } from './layout.ts';
import { type Meaning, nameOf, type Session } from './meaning.ts';
import {
  decode,
  headerOf,
  lengthOfRequest,
  lengthOfResponse,
  requestHeaderBytes,
  responseHeaderBytes,
  versionIn,
} from './message.ts';

/** Most clients allow five. With librdkafka, only the buffers of the sockets set a limit. */
const unansweredMax = 100_000;
/** What is kept of a request grows with its size. */
const unansweredBytesMax = 64 * 1024 * 1024;
const clientIdBytesMax = 200;

interface Unanswered {
  readonly id: number;
  readonly correlationId: number;
  readonly api: Api;
  readonly version: Version | undefined;
  readonly meaning: Meaning;
  readonly bytes: number;
  /** The proxy has put a request of its own before it, whose response comes first. */
  hasForerunner: boolean;
}

export class KafkaReader implements MessageReader {
  readonly #requests = new Frames({
    headerBytes: requestHeaderBytes,
    lengthOf: lengthOfRequest,
    read: (bytes) => this.#request(bytes),
  });
  readonly #responses = new Frames({
    headerBytes: responseHeaderBytes,
    lengthOf: lengthOfResponse,
    read: (bytes) => this.#response(bytes),
  });
  readonly #node: string;
  readonly #session: Session;
  readonly #unanswered: Unanswered[] = [];
  #unansweredBytes = 0;
  #count = 0;

  constructor({ edge, shared, idPrefix }: ReaderContext) {
    this.#node = edge.from;
    this.#session = { cluster: shared(createCluster), idPrefix };
  }

  fromCaller(bytes: Buffer): readonly Part[] {
    return this.#requests.read(bytes);
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#responses.read(bytes);
  }

  rest() {
    return { fromCaller: this.#requests.kept, fromCallee: this.#responses.kept };
  }

  rewrite(id: number, does: Rewrite, request: Buffer): Rewriting | undefined {
    const unanswered = this.#unanswered.findLast((one) => one.id === id);
    if (unanswered?.version === undefined) return undefined;
    if (does === 'fail') return timeOut(request, unanswered.version);
    const { member } = unanswered.meaning;
    if (member === undefined) return undefined;
    unanswered.hasForerunner = true;
    return expireSession(request, member, this.#session.cluster);
  }

  #request(bytes: Buffer): Frame {
    const header = headerOf(bytes);
    const api = apiWith(header.key);
    const { name: method, purpose, mayWrite } = api;
    // After the first version of this handshake, the tokens of the login follow without headers.
    if (method === 'SaslHandshake' && header.version === 0) return notUnderstood;
    if (this.#unanswered.length >= unansweredMax || this.#unansweredBytes > unansweredBytesMax) return notUnderstood;
    const version = versionIn(api.layouts, header.version);
    const meaning = (version && this.#meaningOf(api, version, bytes, header.end)) ?? { head: {} };
    const { path = '', isOneWay } = meaning.head;
    const id = ++this.#count;
    if (isOneWay !== true) {
      const { correlationId } = header;
      this.#unanswered.push({ id, correlationId, api, version, meaning, bytes: bytes.length, hasForerunner: false });
      this.#unansweredBytes += bytes.length;
    }
    const request = { method, path, headers: {}, name: nameOf(method, path), purpose, mayWrite };
    return { id, request: Object.assign(request, meaning.head), isLast: true };
  }

  #meaningOf({ name, layouts, read }: Api, version: Version, bytes: Buffer, at: number): Meaning | undefined {
    const clientId = bytes.toString('latin1', requestHeaderBytes, Math.min(at, clientIdBytesMax));
    const { body, isWhole } = decode(bytes, at, layouts?.request, version);
    return read?.({ api: name, client: `${this.#node} ${clientId}`, body, isWhole }, this.#session);
  }

  #response(bytes: Buffer): Frame {
    const correlationId = bytes.readInt32BE(4);
    // Requests before it get no response: a Produce in an unknown version may have had `acks=0`.
    const index = this.#unanswered.findIndex((one) => one.correlationId === correlationId);
    const unanswered = this.#unanswered[index];
    if (unanswered === undefined) return notUnderstood;
    const { id, api, version, meaning } = unanswered;
    if (unanswered.hasForerunner) {
      unanswered.hasForerunner = false;
      return { id };
    }
    for (const over of this.#unanswered.splice(0, index + 1)) this.#unansweredBytes -= over.bytes;
    const answer = version && meaning.answer?.(decode(bytes, responseHeaderBytes, api.layouts?.response, version));
    return { id, isLast: true, answer: answer ?? { status: 200 } };
  }
}
