import { describe, expect, it } from 'vitest';
import {
  type Conversation,
  type Found,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { createReader as createWith, recognise } from './index.ts';

const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));
const tours = { 'nats.js': recorded('nats-js'), 'nats-py': recorded('nats-py') };

const linesOf = (lines: readonly string[]): Buffer => Buffer.from(lines.map((line) => `${line}\r\n`).join(''));
const client = (...lines: readonly string[]) => ({ side: 'fromCaller', bytes: linesOf(lines) }) as const;
const server = (...lines: readonly string[]) => ({ side: 'fromCallee', bytes: linesOf(lines) }) as const;
const message = (line: string, payload = ''): string => `${line} ${payload.length}\r\n${payload}`;
const status = (line: string, code: string): string => {
  const headers = `NATS/1.0 ${code}\r\n\r\n`;
  return message(`${line} ${headers.length}`, headers);
};
const stored = (seq: number): string => JSON.stringify({ stream: 'S', seq });
const inbox = client('SUB _INBOX.a.* 1');

const createReader = () => createWith({ shared: (create) => create() });
const read = (...conversation: Conversation): readonly Found[] => readAll(createReader(), conversation).requests;
const only = (command: string, found: readonly Found[]): readonly Found[] =>
  found.filter(({ head }) => head.method === command);

const long = [
  inbox,
  client(message('pub\torders  _INBOX.a.1', 'PING\r\n'.repeat(500))),
  server('+OK', message('MSG _INBOX.a.1 1', 'PING\r\n'.repeat(500)), 'PING'),
];

itKeepsTheLawsOfReaders(createReader, { ...tours, 'long payload': long });

describe.each(Object.entries(tours))('with %s', (_, tour) => {
  const found = read(...tour);

  it('names the work, and says what took effect', () => {
    const work = found.filter(({ head }) => head.purpose !== 'setup' && head.method !== 'ping');
    const lines = work.map(({ head, answer }) =>
      [head.name, head.purpose, answer?.status, answer?.effect].filter(Boolean).join(' | '),
    );
    expect(lines).toEqual([
      'publish news | work',
      'deliver news | delivery',
      'publish prices.:id | work | 200',
      'deliver prices.:id | delivery',
      'reply prices.:id | work',
      'publish missing | work | 503 | none',
      'publish silent | work',
      'deliver silent | delivery',
      'publish orders.:id.paid | work | 200 | applied',
      'publish orders.:id.paid | work | 200 | none',
      'publish orders.:id.paid | work | 400 | none',
      'pull orders | idle',
      'deliver orders.:id.paid | delivery',
      'nak orders | work',
      'pull orders | idle',
      'deliver orders.:id.paid | delivery',
      'ack orders | ack | 200 | applied',
      'deliver orders.:id.paid | delivery',
      'ack orders | ack',
    ]);
  });

  it('takes `Nats-Msg-Id` for the idempotency key, and the sequence for an id', () =>
    expect(only('publish', found)[4]).toMatchObject({
      head: { idempotencyKey: 'event-c', key: 'orders.17.paid', ids: ['17', 'event-c'], offers: ['fail'] },
      answer: { ids: ['1'] },
    }));

  it('lists a message alike in the deliveries and acks of one consumer', () => {
    const [first, again, pushed] = only('deliver', found).flatMap(({ head }) => head.messages ?? []);
    expect(only('ack', found).map(({ head }) => head.messages)).toEqual([[first], [pushed]]);
    expect(again).toBe(first);
    expect(pushed).not.toBe(first);
  });

  it('records no login and no inbox', () => expect(JSON.stringify(found)).not.toMatch(/secret|_INBOX/));
});

describe('a request', () => {
  const ask = (replyTo: string): string => message(`PUB orders ${replyTo}`);
  const givenUpBy = (...conversation: Conversation): readonly unknown[] => {
    const reader = createReader();
    const parts = conversation.flatMap(({ side, bytes }) => reader[side](bytes) ?? []);
    return parts.filter(({ cancels }) => cancels).map(({ id }) => id);
  };

  it('is paired with its response by the reply subject, in any order', () => {
    const responses = server(message('MSG _INBOX.a.2 1', stored(7)), message('MSG _INBOX.a.1 1', stored(8)));
    const found = read(inbox, client(ask('_INBOX.a.1'), ask('_INBOX.a.2')), responses);
    expect(only('publish', found).map(({ answer }) => answer?.ids)).toEqual([['8'], ['7']]);
  });

  it('is not fooled by operations in a payload', () =>
    expect(read(...long).map(({ head }) => head.name)).toEqual(['subscribe', 'publish orders', 'ping']));

  it('is one-way if its response would go to another connection', () => {
    const subjects = ['_INBOX.b.1', '_INBOX.a.1.2', '_INBOX.a.1', 'mine.a.b', 'mine'];
    const found = only('publish', read(inbox, client('SUB mine.> 2', ...subjects.map(ask))));
    expect(found.map(({ head }) => head.isOneWay)).toEqual([true, true, undefined, undefined, true]);
  });

  it('has no known effect if another waits on the same reply subject', () => {
    const response = server(message('MSG _INBOX.a.1 1', stored(1)));
    const found = read(inbox, client(ask('_INBOX.a.1'), ask('_INBOX.a.1')), response, response);
    expect(only('publish', found).map(({ answer }) => answer)).toEqual([{ status: 200 }, { status: 200 }]);
  });

  it('is given up when the client unsubscribes, but not when it only sets a limit', () => {
    const asked = client('SUB once 1', 'UNSUB 1 1', ask('once'));
    expect(givenUpBy(asked)).toEqual([]);
    expect(givenUpBy(asked, client('UNSUB 1'))).toEqual([3]);
  });

  it('is given up when very many later ones wait', () => {
    const many = Array.from({ length: 20_001 }, (_, at) => ask(`_INBOX.a.${at}`)).join('\r\n');
    expect(givenUpBy(inbox, client(many))).toEqual(Array.from({ length: 2000 }, (_, at) => at + 2));
  });

  it.each([
    ['a failure to store', '{"error":{"code":503,"err_code":10077},"stream":"S","seq":0}', 503],
    ["a service's error", '{"error":{"code":400}}', 200],
    ['broken JSON', '{"stream":"S","seq":}', 200],
  ])('has no known effect after %s', (_, response, code) => {
    const [, found] = read(inbox, client(ask('_INBOX.a.1')), server(message('MSG _INBOX.a.1 1', response)));
    expect([found?.answer?.status, found?.answer?.effect]).toEqual([code, undefined]);
  });

  it('can be failed only if the client would hear that no subscriber got it', () => {
    const offers = (options: string) =>
      read(client(`CONNECT ${options}`), inbox, client(ask('_INBOX.a.1')))[1]?.head.offers;
    expect([offers('{}'), offers('{"no_responders": true}')]).toEqual([undefined, ['fail']]);
    const rewriting = createReader().rewrite?.(1, 'fail', linesOf(['PUB orders _INBOX.a.1 2', 'é']));
    expect(rewriting?.request).toEqual(
      linesOf(['PUB _SEAMPROOF.a.subject.to.which.no.client.subscribes _INBOX.a.1 2', 'é']),
    );
  });
});

it('knows a message in both forms of the ack subject, and tells it from a later one with its sequence', () => {
  const subjects = ['S.C.1.5.9.100.0', 'hub.ACCOUNT.S.C.2.5.12.100.3.x', 'S.C.1.5.9.200.0'];
  const found = read(server(...subjects.map((subject) => message(`MSG orders 1 $JS.ACK.${subject}`))));
  expect(found.map(({ head }) => head.messages)).toEqual([['S/C/5@100'], ['S/C/5@100'], ['S/C/5@200']]);
});

it('tells acks from the other messages to an ack subject', () => {
  const payloads = ['', '+ACK', '+TERM why', '+NXT', '-NAK {"delay":1}', '+WPI'];
  const found = read(inbox, client(...payloads.map((one) => message('PUB $JS.ACK.S.C.1.5.9.100.0 _INBOX.a.1', one))));
  expect(found.slice(1).map(({ head }) => [head.name, head.purpose, head.isOneWay])).toEqual([
    ['ack S', 'ack', undefined],
    ['ack S', 'ack', undefined],
    ['term S', 'ack', undefined],
    ['ack S', 'ack', true],
    ['nak S', 'work', undefined],
    ['progress S', 'idle', undefined],
  ]);
});

it('takes empty pulls, heartbeats and flow control for idle', () => {
  const found = read(
    server(status('HMSG _INBOX.a.1 1', '408 Request Timeout'), status('HMSG pushed 2 $JS.FC.S.C.x', '100 FlowControl')),
    client(message('PUB $JS.FC.S.C.x')),
  );
  expect(found.map(({ head }) => head.purpose)).toEqual(['idle', 'idle', 'idle']);
});

it('says why it stops reading: TLS after the greeting, or a route between servers', () => {
  expect(createReader().fromCaller(Buffer.of(0x16, 3, 1))).toMatchObject([{ isOpaque: true, dark: 'tls' }]);
  expect(createReader().fromCaller(linesOf(['RS+ $G orders']))).toMatchObject([{ isOpaque: true, dark: 'unknown' }]);
});

it('recognises the greeting of the server', () => {
  const of = (fromCallee: string, fromCaller = '') =>
    recognise({ fromCaller: Buffer.from(fromCaller), fromCallee: Buffer.from(fromCallee) });
  expect([of(''), of('INF'), of('INFO {"'), of('+OK'), of('', 'INFO')]).toEqual([
    undefined,
    undefined,
    true,
    false,
    false,
  ]);
});

describe('the settings of a consumer', () => {
  const type = 'io.nats.jetstream.api.v1.consumer_create_response';
  const created = (config: object): Conversation => [
    inbox,
    client(message('PUB $JS.API.CONSUMER.CREATE.S.C _INBOX.a.1', '{}')),
    server(message('MSG _INBOX.a.1 1', JSON.stringify({ type, stream_name: 'S', name: 'C', config }))),
  ];
  const subject = (deliveries: number): string => `$JS.ACK.S.C.${deliveries}.5.9.100.0`;
  const delivered = (deliveries: number) => server(message(`MSG orders 2 ${subject(deliveries)}`));
  const answered = (payload: string) => client(message(`PUB ${subject(1)}`, payload));
  const backOff = { ack_wait: 1e9, max_deliver: 4, backoff: [1e9, 5e9] };

  it.each([
    ['its wait', { ack_wait: 30e9, max_deliver: -1 }, delivered(1), { inMs: 30_000 }],
    ['a step of its back-off', backOff, delivered(2), { inMs: 5000, left: 2 }],
    ['the last step, after the last delivery', backOff, delivered(4), { inMs: 5000, left: 0 }],
    ['at once after a nak', backOff, answered('-NAK'), { inMs: 0, left: 3 }],
    ['the delay of a nak', backOff, answered('-NAK {"delay":7000000000}'), { inMs: 7000, left: 3 }],
    ['never after a term', backOff, answered('+TERM'), { inMs: 0, left: 0 }],
    ['never without acks', { ack_policy: 'none', ack_wait: 79_200e9 }, delivered(1), undefined],
    ['never after an ack', backOff, answered('+ACK'), undefined],
  ])('tell when a message comes again: %s', (_, config, last, expected) => {
    expect(read(...created(config), last).at(-1)?.head.redelivery).toEqual(expected);
  });

  it.each([
    ['all', '+ACK', true],
    ['all', '+TERM', true],
    ['all', '-NAK', undefined],
    ['all', '+WPI', undefined],
    ['explicit', '+ACK', undefined],
  ])('tell whether an ack covers earlier messages: with the policy %s, %s', (policy, payload, expected) => {
    expect(read(...created({ ack_policy: policy }), answered(payload)).at(-1)?.head.isCumulative).toBe(expected);
  });
});
