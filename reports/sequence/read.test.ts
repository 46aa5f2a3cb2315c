import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { directoryWith, journey, jsonLines, lost, own, request, subject } from '../test-support/checkout.ts';
import { historyOf, operation } from '../test-support/small.ts';
import { readStory, storyText } from './index.ts';
import { type SubjectStory, unfolded } from './story.ts';

function storyOf(traffic: readonly TrafficRecord[], about = subject): Promise<SubjectStory> {
  const runDirectory = directoryWith({ 'traffic.jsonl.gz': gzipSync(`${jsonLines(traffic)}{"torn":"${journey}`) });
  return readStory({ runDirectory, history: [], faults: [] }, about);
}
const timesIn = ({ rows }: SubjectStory): readonly number[] =>
  unfolded(rows)
    .filter(({ kind }) => kind === 'request')
    .map(({ at }) => Math.floor(at / 1e6));
const delivery = { purpose: 'delivery', messages: ['m1'] } as const;
const ack = { purpose: 'ack', messages: ['m1'] } as const;

it('tells steps, requests, calls of stand-ins, faults and log lines in order', async () => {
  const call = {
    standIn: 'pay.example',
    method: 'POST',
    path: '/charges',
    body: 'order=17',
    status: 200,
    isEffect: true,
  };
  const runDirectory = directoryWith({
    'traffic.jsonl': jsonLines([
      request(3, 'api-1->pay.example', 'POST /charges', lost),
      request(6, 'api-2->pay.example', 'POST /charges'),
      request(7, 'api-2->pay.example', 'POST /charges'),
      request(2, 'client->api-1', 'POST /checkout', { ...own, endedAt: 8e6 }),
    ]),
    'stand-ins.jsonl': jsonLines([
      { ...call, at: 3.1e6 },
      { ...call, at: 6.1e6 },
      { ...call, at: 7.1e6, body: 'order=170' },
    ]),
    'logs/api-1.log': `2026-03-14T09:17:53.005Z retrying ${journey}001\n09:17:53 sku-17 costs 0.17\norder 17 is paid`,
  });
  const sources = {
    runDirectory,
    history: historyOf(
      operation(0, 1e6, 9e6, 'ok', { f: 'pay', key: journey, value: { attempts: 2 } }),
      operation(1, 1e6, 9e6, 'ok', { key: 'other' }),
    ),
    faults: ['api-1->pay.example', 'mailer'].map((id) => ({
      id,
      nemesis: 'lost-response',
      targets: [id],
      startedAt: 0,
      proofs: [],
      facts: {},
    })),
    nodes: ['api-1', 'api-2'].map((name) => ({ name, role: 'api' })),
    startedAtIso: '2026-03-14T09:17:53.000Z',
  };
  expect(storyText(await readStory(sources, { ...subject, words: ['17'] }))).toMatchInlineSnapshot(`
    "The story of checkout qk3f9a2m0001c
    The response of pay.example to POST /charges was lost, so the request was sent twice.

             client api  pay.example
    0.000 s  ╌╌ fault: lost-response on api-1->pay.example ╌╌
    0.002 s  ├─────►│    │  POST /checkout → 200
    0.003 s  │      ├───►│  POST /charges → 200, took effect
    0.004 s  │      │ ✗╌╌┤  response to POST /charges  ✗ lost
    0.005 s  │      ≡    │  retrying qk3f9a2m0001c001
    0.006 s  │      ├───►│  POST /charges → 200, took effect  ✗ sent twice
    0.009 s  ●      │    │  pay → ok after 2 attempts

    api-1 │ order 17 is paid"
  `);
});

describe('a story has', () => {
  it('the rest of its transactions and the acks of its deliveries, and nothing of others', async () => {
    const story = await storyOf([
      request(1, 'api->db', 'UPDATE stock', { transaction: '1.1' }),
      request(2, 'api->db', 'INSERT orders', { transaction: '1.1', ...own }),
      request(3, 'api->db', 'INSERT orders', { transaction: '1.10', journeys: ['qk3f9a2m0001d'] }),
      request(4, 'mailer->broker', 'deliver paid', { ...delivery, ...own }),
      request(5, 'mailer->broker', 'ack paid', { ...ack, messages: ['m10'] }),
      request(9000, 'mailer->broker', 'ack paid', ack),
    ]);
    expect(timesIn(story)).toEqual([1, 2, 4, 9000]);
  });

  it('all work while its journey ran alone, without heartbeats and empty polls', async () => {
    const traffic = [
      ...[1, 3, 20].map((at) => request(at, 'api->db', 'INSERT orders')),
      request(4, 'api->db', 'PING', { purpose: 'idle' }),
      ...[5, 6, 7, 8].map((at) => request(at, 'api->db', 'SELECT outbox', { effect: 'none' })),
      request(9, 'api->db', 'SELECT outbox', { effect: 'none', responseBytes: 90 }),
    ];
    expect(timesIn(await storyOf(traffic, { ...subject, alone: { from: 2e6, to: 10e6 } }))).toEqual([3, 9]);
  });

  it('SQL in which its small number is an id, and no other', async () => {
    const statements = [
      'select from o where id = 2',
      'insert into i (n, order_id) values (1, 2)',
      'insert into i (n, order_id) values (2, 1)',
      'select from o where id = $2 limit 2',
      "insert into t (id) values ('2cb2a46e-88de')",
    ];
    const traffic = statements.map((path, at) => request(at, 'api->db', 'SQL', { protocol: 'postgres', path }));
    expect(timesIn(await storyOf(traffic, { title: 'order 2', words: ['2'] }))).toEqual([0, 1]);
  });

  it('the message without an id that a node was handling, unless it was handling two', async () => {
    const traffic = [10, 20].flatMap((at) => [
      request(at, 'mailer->broker', 'deliver paid', delivery),
      request(at + 1, 'mailer->db', 'INSERT mails', own),
      request(at + 2, 'mailer->broker', 'ack paid', { ...ack, faults: at === 10 ? ['ack-lost'] : [] }),
    ]);
    const story = await storyOf(traffic);
    expect(story.gist).toBe('The ack from mailer to broker was lost, so the message to mailer was delivered twice.');
    expect(story.rows.slice(3, 5)).toMatchObject([
      { text: 'deliver paid (matched by time)' },
      { repeat: 'sent twice' },
    ]);
    expect(timesIn(await storyOf([...traffic, request(1, 'api->mailer', 'POST /mails', { endedAt: 30e6 })]))).toEqual([
      11, 21,
    ]);
  });
});

it('takes neither two items nor two replicas for a repeat, even if something else fails between them', async () => {
  const { rows } = await storyOf([
    request(1, 'api->db', 'INSERT items', own),
    request(2, 'api->replica', 'PUT /a', { ...own, kind: 'replica-write', requestDigest: 'a' }),
    request(3, 'mailer->smtp', 'POST /mails', { ...own, ...lost }),
    request(4, 'api->db', 'INSERT items', own),
    request(5, 'api->replica', 'PUT /a', { ...own, kind: 'replica-write', requestDigest: 'a' }),
  ]);
  expect(unfolded(rows).filter(({ repeat }) => repeat !== undefined)).toEqual([]);
});

it('says whether a lost request was sent again', async () => {
  const {
    forwardedAt: _sent,
    respondedAt: _answered,
    status: _status,
    ...publish
  } = request(1, 'api->broker', 'publish paid', { ...own, ...lost });
  expect((await storyOf([publish])).gist).toMatch(/was lost, and not sent again\.$/);
  expect((await storyOf([publish, request(2, 'api->broker', 'publish paid', own)])).gist).toMatch(/sent twice\.$/);
});

it.each<[string, readonly string[]]>([
  ['the caller hung up before its end', []],
  ['the caller hung up before its end', ['held']],
  ['lost', lost.faults],
])('says "%s" of a response to a caller that left, with the faults %j', async (words, faults) => {
  const { rows } = await storyOf([request(1, 'api->pay', 'POST /a', { ...own, outcome: 'caller-closed', faults })]);
  expect(rows.map(({ fault, outcome }) => fault ?? outcome).at(-1)).toBe(words);
});

it('folds a long story, but not what a fault hit', async () => {
  const { rows, omitted } = await storyOf(
    Array.from({ length: 1500 }, (_, at) =>
      request(at, `api->db${at % 3}`, `INSERT t${at}`, { ...own, ...(at % 600 === 7 && lost) }),
    ),
  );
  expect(rows.length).toBeLessThanOrEqual(16);
  expect(rows.filter(({ fault }) => fault === 'lost')).toHaveLength(3);
  expect(unfolded(rows).length + omitted).toBe(1503);
});

it('does not say of a kill that a response was lost', async () => {
  const killed = request(1, 'api->db', 'COMMIT', { ...own, outcome: 'dropped', faults: ['crash-point'] });
  expect((await storyOf([killed])).gist).toBe(
    'The request COMMIT from api to db was the point at which a node was stopped.',
  );
});

it('does not take two different webhooks for one that was sent twice', async () => {
  const hook = (at: number, more = {}) =>
    request(at, 'api->hooks', 'POST /hook', { ...own, requestDigest: `${at}`, ...more });
  const repeatsIn = async (...traffic: TrafficRecord[]) =>
    (await storyOf(traffic)).rows.flatMap(({ repeat }) => repeat ?? []);
  expect(await repeatsIn(hook(1), request(2, 'api->db', 'COMMIT', { ...own, ...lost }), hook(3))).toEqual([]);
  expect(await repeatsIn(hook(1, lost), hook(3))).toEqual(['followed by a similar one, with another body']);
});

it.each([
  ['UPDATE sagas SET step = $2, run_at = now() + $3 WHERE id = $1', []],
  ['UPDATE accounts SET "balance" = "accounts"."balance" - $2 WHERE id = $1', ['sent twice']],
  ['INSERT INTO refunds VALUES ($1)', ['sent twice']],
])('takes %s on both sides of a failed call for a repeat only if that would add up', async (path, expected) => {
  const write = (at: number) =>
    request(at, 'api->db', 'write', { ...own, protocol: 'postgres', effect: 'applied', path });
  const { rows } = await storyOf([write(1), request(2, 'api->pay', 'POST /charges', { ...own, ...lost }), write(4)]);
  expect(rows.flatMap(({ repeat }) => repeat ?? [])).toEqual(expected);
});
