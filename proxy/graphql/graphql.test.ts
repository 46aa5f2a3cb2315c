import { describe, expect, it } from 'vitest';
import { answerIn, type GraphqlRequest, graphqlIn, requestBytesMax } from './index.ts';

const post = (body: unknown, type = 'application/json; charset=utf-8') =>
  graphqlIn(
    { method: 'POST', path: '/api', headers: { 'content-type': type } },
    typeof body === 'string' ? body : JSON.stringify(body),
  );
const postTo = (path: string, body: unknown, accept = '*/*') =>
  graphqlIn({ method: 'POST', path, headers: { 'content-type': 'application/json', accept } }, JSON.stringify(body));
const get = (search: Record<string, string>) =>
  graphqlIn({ method: 'GET', path: `/api?${new URLSearchParams(search)}`, headers: {} });
const extensions = { persistedQuery: { version: 1, sha256Hash: 'ecf4edb46db40b5132295c0291d62fb6' } };
const md5 = 'ecf4edb46db40b5132295c0291d62fb6';
const documentId = `sha256:${md5}${md5}`;
const two = 'query Cart { cart { id } } mutation Pay { pay { id } }';

describe('a request', () => {
  it.each<[string, boolean, () => GraphqlRequest | undefined]>([
    ['mutation Pay', true, () => post({ query: '# query Old\nmutation Pay { pay(note: "query X") }' })],
    ['mutation pay', true, () => post({ variables: {}, query: 'mutation { result: pay { id } }' })],
    ['query cart', false, () => post({ query: '{ cart { id } }', operationName: null })],
    ['query Cart', false, () => post({ query: two, operationName: 'Cart' })],
    ['mutation Pay', true, () => post({ query: two, operationName: 'Pay' })],
    ['query Cart', false, () => post({ operationName: 'Cart', query: 'query Cart { … }' })],
    ['operation Cart', true, () => post({ operationName: 'Cart', query: '{ … }' })],
    ['operation Pay', true, () => post({ operationName: 'Pay', extensions })],
    ['operation ecf4edb4', true, () => post({ extensions })],
    ['query Cart', false, () => get({ operationName: 'Cart', extensions: JSON.stringify(extensions) })],
    ['operation ecf4edb4', true, () => post({ documentId })],
    ['query ecf4edb4', false, () => get({ documentId })],
    ['operation ecf4edb4', true, () => post({ doc_id: md5, variables: {} })],
    ['operation Pay', true, () => post({ documentId: 'd1', operationName: 'Pay' })],
    ['operation Pay', true, () => post({ id: 'd1', operationName: 'Pay', variables: {} })],
    ['operation d1', true, () => postTo('/api/graphql', { doc_id: 'd1' })],
    ['operation d1', true, () => postTo('/graphql?a=b', { id: 'd1', variables: {} })],
    ['operation d1', true, () => postTo('/', { documentId: 'd1' }, 'application/graphql-response+json')],
    ['query cart', false, () => get({ query: '{ cart }' })],
    ['mutation pay', true, () => post('mutation { pay }', 'application/graphql')],
    ['mutation b, query a', true, () => post([{ query: '{ a }' }, { query: 'mutation { b }' }, { query: '{ a }' }])],
  ])('is %s, which may write: %s (%#)', (name, mayWrite, read) => {
    expect(read()).toMatchObject({ name, mayWrite });
  });

  it.each<[string, () => GraphqlRequest | undefined]>([
    ['a search', () => post({ query: 'red shoes' })],
    ['a query in JSON', () => post({ query: '{"match":1}' })],
    ["Prometheus's selector", () => get({ query: '{job="api"}' })],
    ['a document by its id', () => post({ documentId: 'd1', title: 'x' })],
    ['an operation of something else', () => post({ operationName: 'transfer', amount: 5 })],
    ['a record by its id', () => post({ id: md5, variables: {} })],
    ['a named operation on a record', () => post({ id: 'a1', operationName: 'transfer', amount: 5 })],
    ['an empty list', () => post([])],
    ['a list of which only a part is GraphQL', () => post([{ query: '{ a }' }, 1])],
    ['text', () => post({ query: '{ a }' }, 'text/plain')],
    ['a document that is too long', () => post({ query: `{ a ${' '.repeat(requestBytesMax)}}` })],
    ['a document that is too deep', () => post({ query: `${'{a'.repeat(50_000)}${'}'.repeat(50_000)}` })],
  ])('is no GraphQL: %s', (_, read) => {
    expect(read()).toBeUndefined();
  });
});

describe('a request that may be REST or a persisted query', () => {
  it.each([
    { documentId: 'invoice-17', variables: { name: 'Ann' } },
    { documentId: '0000aaaa1111422283334444bbbb5555', variables: {} },
    { doc_id: md5 },
    [{ documentId: 'd1' }, { query: '{ a }' }],
  ])('keeps its name in HTTP, and may write: %j', (body) => {
    expect(post(body)).toEqual({ name: undefined, mayWrite: true, isSingle: false });
  });

  it.each([
    [
      { data: null, errors: [{ message: 'try in 5s' }] },
      { outcome: 'no answer', error: 'try in *' },
    ],
    [{ data: { document: { id: 1 } } }, undefined],
    [{ errors: ['a font is missing'], url: '/a.pdf' }, undefined],
  ])('has failed only if the response is a failure of GraphQL: %j', (body, answer) => {
    const request = post({ documentId: 'd1', variables: {} }) as GraphqlRequest;
    expect(answerIn(Buffer.from(JSON.stringify(body)), request)).toEqual(answer);
  });
});

describe('a response', () => {
  const errors = [{ message: 'try again' }];
  const forbidden = (...path: string[]) => ({ data: null, errors: [{ path, extensions: { code: 'FORBIDDEN' } }] });
  const answerTo = (query: string, body: unknown) =>
    answerIn(Buffer.from(JSON.stringify(body)), post({ query }) as GraphqlRequest);

  it.each<[unknown, string | undefined, string?]>([
    [{ data: { pay: { __typename: 'Order', id: 1 } }, errors: [] }, 'ok', 'Order'],
    [{ data: { pay: { errorCode: 'DECLINED' } } }, 'ok', '{errorCode}'],
    [{ data: { pay: { __typename: 'Payload', userErrors: errors } } }, 'ok', 'Payload with userErrors'],
    [{ data: { pay: { __typename: 'Order' } }, errors }, 'ok', 'Order, errors'],
    [{ data: { pay: null } }, 'ok', 'null'],
    [{ data: { pay: 'id-7' } }, 'ok', ''],
    [{ errors }, 'no answer'],
    [{ data: null, errors }, 'no answer'],
    [{ data: { pay: null }, errors }, 'no answer'],
    [[{ data: { pay: 1 } }, forbidden('pay')], 'no answer'],
    [forbidden('pay'), 'refused'],
    [forbidden('pay', 'customer'), 'no answer'],
    [{ hits: [] }, undefined],
  ])('%j is %s', (body, outcome, result) => {
    const error = outcome === 'no answer' ? expect.any(String) : undefined;
    expect(answerTo('mutation { pay }', body)).toEqual(outcome && { outcome, result, error });
  });

  it('is no refusal if an earlier mutation may have run', () => {
    expect(answerTo('mutation { reserve pay }', forbidden('pay'))?.outcome).toBe('no answer');
  });
});
