import { expect, test } from 'vitest';
import { requestBytes } from './request-bytes.ts';

test('a request has the length of its body in bytes', () => {
  const bytes = requestBytes(
    { method: 'PUT', path: '/a?b=%20', body: { name: 'Zoë' }, headers: { 'x-name': 'Zoë', 'content-length': '3' } },
    'node:1',
  );
  const [head = '', body] = bytes.toString('latin1').split('\r\n\r\n');
  expect(head.split('\r\n')).toEqual([
    'PUT /a?b=%20 HTTP/1.1',
    'host: node:1',
    'accept: application/json, application/problem+json',
    'x-name: Zoë',
    'content-type: application/json',
    'content-length: 15',
  ]);
  expect(Buffer.from(body ?? '', 'latin1').toString('utf8')).toBe('{"name":"Zoë"}');
});

test('a request that could be read as another one is refused, with what to do', () => {
  const get = { method: 'GET', path: '/' } as const;
  expect(() => requestBytes({ ...get, path: '/a b' }, 'h')).toThrow('must begin with / and be escaped');
  expect(() => requestBytes({ ...get, path: '/ HTTP/1.1\r\nx: y' }, 'h')).toThrow('must begin with / and be escaped');
  expect(() => requestBytes({ ...get, headers: { 'x-a': 'b\r\ncontent-length: 9' } }, 'h')).toThrow(
    "can't have the header",
  );
  expect(() => requestBytes({ ...get, headers: { 'x a': 'b' } }, 'h')).toThrow("can't have the header");
  expect(() => requestBytes({ ...get, headers: { 'Transfer-Encoding': 'chunked' } }, 'h')).toThrow('leave it out');
});
