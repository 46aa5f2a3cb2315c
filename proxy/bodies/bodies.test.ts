import { describe, expect, it } from 'vitest';
import { fieldsIn, Mentions, trpcAnswerIn } from './index.ts';

const error = (httpStatus: number) => ({ error: { message: 'no', code: -32603, data: { httpStatus } } });
const saved = { result: { data: { saved: true } } };
const later = [[0], [null, 0, 0]];
const lines = (...all: unknown[]): string => all.map((one) => `${JSON.stringify(one)}\n`).join('');
const streamOf = (last: unknown) =>
  lines({ 0: later }, [0, 0, [[{ result: 0 }], ['result', 0, 1]]], [1, 0, [[{ data: 0 }], ['data', 0, 2]]], last);

describe('a batch of tRPC', () => {
  it.each([
    ['succeeds', lines([saved, saved]), undefined],
    ['fails in part', lines([error(500), saved]), 'calls 500, 200'],
    ['fails in two ways', lines([error(500), error(403)]), 'no answer'],
    ['streams an error', lines({ 0: later }, [0, 0, [[error(500)]]]), 'no answer'],
    ['streams a refusal with superjson', lines({ json: { 0: later } }, { json: [0, 0, [[error(403)]]] }), 'refused'],
    ['streams a promise that fails', streamOf([2, 1, error(500).error]), 'no answer'],
    ['streams data that look like an error', streamOf([2, 0, [[error(500)]]]), undefined],
    ['has a chunk that names itself', lines({ 0: later }, [0, 0, later]), undefined],
    ['is none', lines([{ error: null }]), undefined],
  ])('that %s', (_, body, expected) => {
    const answer = trpcAnswerIn(body, true);
    expect(answer?.result ?? answer?.outcome).toBe(expected);
  });
});

describe('the fields of a response', () => {
  it('have no numbers, ids or secrets', () => {
    const body = {
      order: { id: 'a17', total: 12 },
      ok: false,
      error: 'card 4242 declined',
      password: 'horse',
      no: null,
    };
    expect(fieldsIn(JSON.stringify(body), {}).join()).toMatch(
      /^ok=false,error=card \* declined,password=#\w{5},order.id=\*,order.total=\*$/,
    );
  });

  it('are the same for a batch of tRPC and its stream', () =>
    expect([lines([saved]), streamOf([2, 0, [[{ saved: true }]]])].flatMap((body) => fieldsIn(body, {}))).toEqual([
      'body.result.data.saved=true',
      'body.result.data.saved=true',
    ]));

  it.each([
    ['0:{"a":"$@1","f":"","b":"x"}\n1:{"ok":true,"error":"$undefined"}\n', 'ok=true'],
    ['1:I[7,[],""]\n0:["$@a",["x",null]]\na:{"error":"sold out"}\n', 'error=sold out'],
    ['0:{"a":"$@1"}\n1:D{"time":1}\n1:E{"digest":"17"}\n', 'error=true'],
  ])('of the server action %j are those of its result', (body, field) =>
    expect(fieldsIn(body, { 'content-type': 'text/x-component' })).toEqual([field]),
  );
});

it('finds the same id in a path, a query and a body', () => {
  const idsIn = (path: string, body: string, ids: string[] = []) => {
    const mentions = new Mentions();
    mentions.add(Buffer.from(body));
    return mentions.of({ path, ids, headers: {} }).ids;
  };
  const ofPath = idsIn('/pay/17', '', ['17']);
  expect(ofPath).toHaveLength(1);
  expect([idsIn('/ship?order=17', ''), idsIn('/ship', '{"orderId": 17, "count": 2}')]).toEqual([ofPath, ofPath]);
});
