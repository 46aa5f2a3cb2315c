/** Frames for conversations that real clients seldom have. Built here independently of the reader's tables. */
import type { Conversation, Side } from '../../../messages/test-support/conversation.ts';

const number = (value: number, size: number): Buffer => Buffer.from(value.toString(16).padStart(size * 2, '0'), 'hex');
const text = (value: string): Buffer => Buffer.concat([number(Buffer.byteLength(value), 1), Buffer.from(value)]);

const encoded = (table: string): Buffer => Buffer.concat([number(table.length, 4), Buffer.from(table, 'latin1')]);

/** Encodes texts, and numbers of 32 bits. */
export const tableOf = (values: Readonly<Record<string, string | number>>): string =>
  Object.entries(values)
    .flatMap(([name, value]) =>
      typeof value === 'string'
        ? [text(name), Buffer.from('S'), encoded(value)]
        : [text(name), Buffer.from('I'), number(value >>> 0, 4)],
    )
    .map((bytes) => bytes.toString('latin1'))
    .join('');

/** The header of a dead letter: the queues that it has left, the latest first, and its routing key in each. */
export function deaths(...left: readonly (readonly [queue: string, key: string])[]): string {
  const sized = (type: string, value: string): string => type + encoded(value).toString('latin1');
  const entries = left.map(([queue, key]) =>
    sized('F', `${tableOf({ count: 1, queue })}\x0crouting-keys${sized('A', sized('S', key))}`),
  );
  return `\x07x-death${sized('A', entries.join(''))}`;
}

export function frame(type: number, channel: number, ...fields: readonly Buffer[]): Buffer {
  const payload = Buffer.concat(fields);
  return Buffer.concat([number(type, 1), number(channel, 2), number(payload.length, 4), payload, Buffer.of(0xce)]);
}

const method = (channel: number, classId: number, methodId: number, ...fields: readonly Buffer[]): Buffer =>
  frame(1, channel, number(classId, 2), number(methodId, 2), ...fields);

/** A header frame, and body frames of at most 1000 bytes. `table`: the encoded headers. */
function content(channel: number, body: string, table = '', expiration = ''): Buffer[] {
  const properties = [
    number(expiration ? 0x2100 : 0x2000, 2),
    encoded(table),
    ...(expiration ? [text(expiration)] : []),
  ];
  const bodies = body.match(/.{1,1000}/g) ?? [];
  return [
    frame(2, channel, number(60, 2), number(0, 2), number(body.length, 8), ...properties),
    ...bodies.map((piece) => frame(3, channel, Buffer.from(piece))),
  ];
}

export const heartbeat = frame(8, 0);
export const selectConfirms = (channel = 1): Buffer => method(channel, 85, 10, number(1, 1));
export const selectTransactions = method(1, 90, 10);
export const transactionsSelected = method(1, 90, 11);
export const commit = method(1, 90, 20);
export const committed = method(1, 90, 21);
export const openChannel = method(1, 20, 10, text(''));
export const closeChannel = (code: number, reason: string): Buffer =>
  method(1, 20, 40, number(code, 2), text(reason), number(0, 4));

export const publish = (
  key: string,
  { channel = 1, body = 'x', isMandatory = false, table = '', exchange = '', expiration = '' } = {},
): Buffer[] => [
  method(channel, 60, 40, number(0, 2), text(exchange), text(key), number(Number(isMandatory), 1)),
  ...content(channel, body, table, expiration),
];

export const returned = (key: string): Buffer[] => [
  method(1, 60, 50, number(312, 2), text('NO_ROUTE'), text(''), text(key)),
  ...content(1, 'x'),
];

/** Without waiting for `consume-ok`. The queue is also the consumer's tag. */
export const consume = (queue: string, channel = 1): Buffer =>
  method(channel, 60, 20, number(0, 2), text(queue), text(queue), number(8, 1), number(0, 4));

/** Without waiting for `declare-ok`. `table`: the encoded arguments. */
export const declare = (queue: string, table: string, isPassive = false): Buffer =>
  method(1, 50, 10, number(0, 2), text(queue), number(16 + Number(isPassive), 1), encoded(table));

export const declareExchange = (name: string, type: string, table = ''): Buffer =>
  method(1, 40, 10, number(0, 2), text(name), text(type), number(16, 1), encoded(table));

export const bind = (queue: string, exchange: string, key: string, table = ''): Buffer =>
  method(1, 50, 20, number(0, 2), text(queue), text(exchange), text(key), number(1, 1), encoded(table));

export const bindExchange = (destination: string, source: string, key: string): Buffer =>
  method(1, 40, 30, number(0, 2), text(destination), text(source), text(key), number(1, 1), encoded(''));

export const deliver = (
  queue: string,
  tag: number,
  { channel = 1, body = 'x', isRedelivered = false, table = '', key = queue } = {},
): Buffer[] => [
  method(channel, 60, 60, text(queue), number(tag, 8), number(Number(isRedelivered), 1), text(''), text(key)),
  ...content(channel, body, table),
];

export const ack = (tag: number, isMultiple = false, channel = 1): Buffer =>
  method(channel, 60, 80, number(tag, 8), number(Number(isMultiple), 1));
export const nack = (tag: number, flags = 0): Buffer => method(1, 60, 120, number(tag, 8), number(flags, 1));
export const reject = (tag: number, requeues: boolean): Buffer =>
  method(1, 60, 90, number(tag, 8), number(Number(requeues), 1));

type Frames = readonly (Buffer | readonly Buffer[])[];
const sent =
  (side: Side) =>
  (...frames: Frames): Conversation[number] => ({ side, bytes: Buffer.concat(frames.flat()) });
export const client = sent('fromCaller');
export const broker = sent('fromCallee');
export const opening = client(Buffer.from('AMQP\x00\x00\x09\x01'));
