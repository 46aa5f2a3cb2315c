import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Intake } from './intake.ts';
import { answer, callTcp, openPlane, passTime, readAll, serveHttp, serveLedger } from './test-support/index.ts';

const body = JSON.stringify({ query: 'mutation Pay { pay }' });
const head = (...lines: string[]): string =>
  `POST /graphql HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\n${lines.join('\r\n')}\r\n\r\n`;
const counted = head(`Content-Length: ${body.length}`);
const chunked = head('Transfer-Encoding: chunked');
const chunk = (text: string): string => `${text.length.toString(16)}\r\n${text}\r\n`;

test.each([
  ['a head alone', counted, 'undecided'],
  ['half of an operation', chunked + chunk(body.slice(0, 20)), 'undecided'],
  ['a caller who waits for consent', head('Content-Length: 9', 'Expect: 100-continue'), 'complete'],
  ['other JSON', chunked + chunk('{"watch":'), 'complete'],
  ['a long body', head('Content-Length: 300000'), 'complete'],
  ['a body that has become long', chunked + chunk(`{"query":"${' '.repeat(300_000)}`), 'complete'],
  ['an upload', counted.replace('application/json', 'image/png'), 'complete'],
])('only what may be GraphQL waits for its body: %s', (_, bytes, state) => {
  const intake = new Intake(() => 0);
  intake.push(Buffer.from(bytes));
  expect(intake.next().state).toBe(state);
});

test('rules see the operation of a body that comes in parts, and the callee gets it unchanged', async () => {
  const [proxy, callee] = [openPlane(), await serveLedger()];
  const seen: unknown[] = [];
  proxy.plane.addRule({ id: 'look', decide: ({ name, alias }) => void (alias && seen.push([name, alias])) });
  const caller = await callTcp(await proxy.edgeTo(callee.port));
  caller.socket.write(chunked + chunk(body.slice(0, 5)));
  await passTime(proxy, 1);
  caller.socket.write(`${chunk(body.slice(5))}0\r\n\r\n${counted}${body}`);
  await caller.until('entry 2');
  expect(callee.bodies).toEqual([body, body]);
  expect(seen).toEqual([0, 1].map(() => ['mutation Pay', 'POST /graphql']));
});

test('requests of REST about different documents have one name', async () => {
  const [proxy, callee] = [openPlane(), await serveLedger()];
  const caller = await callTcp(await proxy.edgeTo(callee.port));
  for (const documentId of ['d1', 'd2']) {
    const text = JSON.stringify({ documentId, variables: {} });
    caller.socket.write(head(`Content-Length: ${text.length}`).replace('/graphql', '/render') + text);
  }
  const record = { name: 'POST /render', effect: 'applied' };
  expect(await proxy.recorded(2)).toMatchObject([record, record]);
});

test('a caller who sends its body only after the response gets that response', async () => {
  const callee = await serveHttp((_, response) => answer(response, 'go on'));
  const caller = await callTcp(await openPlane().edgeTo(callee.port));
  caller.socket.write(chunked);
  await caller.until('go on');
});

test('a request whose caller leaves in the middle of it is recorded', async () => {
  const [proxy, callee] = [openPlane(), await serveHttp(() => undefined)];
  (await callTcp(await proxy.edgeTo(callee.port))).socket.end(counted + body.slice(0, 5));
  expect(await proxy.recorded(1)).toMatchObject([{ name: 'POST /graphql', outcome: 'caller-closed' }]);
});

test('a record says what the body of the response says, also a compressed one', async () => {
  const bodies = [{ data: { pay: { __typename: 'Order' } } }, { data: null, errors: [{}] }, { data: { cart: 1 } }];
  const callee = await serveHttp((request, response) => {
    response.setHeader('content-encoding', 'gzip');
    void readAll(request).then(() => answer(response, gzipSync(JSON.stringify(bodies.shift()))));
  });
  const proxy = openPlane();
  const caller = await callTcp(await proxy.edgeTo(callee.port));
  caller.socket.write(counted + body + counted + body + counted + body.replace('mutation', 'query   '));
  expect(await proxy.recorded(3)).toMatchObject([
    { name: 'mutation Pay', effect: 'applied', answer: { outcome: 'ok', result: 'Order' } },
    { name: 'mutation Pay', effect: 'unknown', answer: { outcome: 'no answer' } },
    { name: 'query Pay', effect: 'none' },
  ]);
});
