/** Follows one connection, and hands each command to its channel. */

import type { Rewrite } from '../../../core/contracts/links.ts';
import { cancelledStatus } from '../../../core/evidence/traffic.ts';
import type { MessageReader, Part, ReaderContext, ResponseSummary, Rewriting } from '../../messages/index.ts';
import { Channel, type Surroundings } from './channel.ts';
import type { Fields } from './fields.ts';
import { type Command, Frames, type Meaning } from './frames.ts';
import { createIdentities } from './identities.ts';
import { methods } from './methods.ts';
import { nackOf } from './nack.ts';
import { Names } from './names.ts';
import { createTopology } from './topology.ts';

export const protocolHeader = Buffer.from('AMQP\x00\x00\x09\x01', 'latin1');

/** With more channels, consumers and unsettled messages than this, the connection is followed no further. */
const rememberedMax = 200_000;
const commandsBetweenCounts = 4096;
const closedByClient: ResponseSummary = { status: cancelledStatus, problem: 'closed' };

export class AmqpReader implements MessageReader {
  readonly publishes = ['publish'];
  readonly frames = { headerBytes: 7, trailerBytes: 1, payloadBytes: (header: Buffer) => header.readUInt32BE(3) };
  readonly #caller = new Frames((command) => this.#fromCaller(command));
  readonly #callee = new Frames((command) => this.#fromCallee(command));
  readonly #channels = new Map<number, Channel>();
  readonly #around: Surroundings;
  #headerBytes = 0;
  #commands = 0;

  constructor({ connection, shared }: ReaderContext) {
    let ids = 0;
    let transactions = 0;
    this.#around = {
      names: new Names(),
      identities: shared(createIdentities),
      topology: shared(createTopology),
      nextId: () => ++ids,
      nextTransaction: () => `${connection}.${++transactions}`,
    };
  }

  fromCaller(bytes: Buffer): readonly Part[] | undefined {
    if (this.#headerBytes === protocolHeader.length) return this.#caller.read(bytes);
    const header = bytes.subarray(0, protocolHeader.length - this.#headerBytes);
    if (!header.equals(protocolHeader.subarray(this.#headerBytes, this.#headerBytes + header.length))) return undefined;
    this.#headerBytes += header.length;
    return [{ bytes: header }, ...this.#caller.read(bytes.subarray(header.length))];
  }

  fromCallee(bytes: Buffer): readonly Part[] {
    return this.#callee.read(bytes);
  }

  rest(): { readonly fromCaller: Buffer; readonly fromCallee: Buffer } {
    return { fromCaller: this.#caller.kept, fromCallee: this.#callee.kept };
  }

  rewrite(id: number, does: Rewrite, request: Buffer): Rewriting | undefined {
    const number = request.readUInt16BE(1);
    if (does !== 'fail') return undefined;
    for (const publish of this.#channels.get(number)?.confirms?.waiting.values() ?? [])
      if (publish.id === id) return nackOf(publish, number, request);
    return undefined;
  }

  #fromCaller(command: Command): Meaning {
    const { method, channel } = command;
    if (method === methods.heartbeat) return this.#heartbeat();
    if (method === methods.channelOpen) this.#channels.delete(channel);
    return this.#channel(channel).fromCaller(command);
  }

  #fromCallee(command: Command): Meaning {
    const { method, channel, fields } = command;
    if (method === methods.heartbeat) return this.#heartbeat();
    const isOfChannel = method === methods.channelClose || method === methods.channelCloseOk;
    if (!isOfChannel && method !== methods.connectionClose && method !== methods.connectionCloseOk)
      return this.#channel(channel).fromCallee(command);
    const isOk = method === methods.channelCloseOk || method === methods.connectionCloseOk;
    const answer = isOk ? closedByClient : errorIn(fields);
    // The connection's own channel comes last, because it has the request that `close-ok` answers.
    const numbers = isOfChannel ? [channel] : [...this.#channels.keys()].sort((a, b) => b - a);
    const others = numbers.flatMap((number) =>
      (this.#channels.get(number)?.close(answer, isOk ? method : undefined) ?? []).filter(
        // A fault may be collecting the parts of that request, and they would be lost if it ended now.
        ({ id = 0 }) => !this.#caller.isUnfinished(number, id),
      ),
    );
    const last = others.pop();
    return last?.id === undefined ? {} : { id: last.id, answer: last.answer ?? answer, others };
  }

  #heartbeat(): Meaning {
    const request = this.#around.names.head('heartbeat');
    request.purpose = 'idle';
    request.isOneWay = true;
    return { id: this.#around.nextId(), request };
  }

  #channel(number: number): Channel {
    this.#commands += 1;
    if (this.#commands % commandsBetweenCounts === 0) {
      const remembered = [...this.#channels.values()].reduce((sum, { size }) => sum + size, 0);
      if (remembered > rememberedMax) throw new RangeError('too much to remember');
    }
    let channel = this.#channels.get(number);
    if (channel === undefined) {
      channel = new Channel(this.#around);
      this.#channels.set(number, channel);
    }
    return channel;
  }
}

/** The text begins with the name of the code, as in `NOT_FOUND - no queue 'a'`. Its rest may name the user. */
function errorIn(close: Fields): ResponseSummary {
  const code = close.short();
  const problem = /^[A-Z_]+/.exec(close.shortString())?.[0] ?? String(code);
  return { status: code >= 400 && code < 600 ? code : 500, problem };
}
