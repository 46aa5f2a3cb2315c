import { describe, expect, it } from 'vitest';
import { type CompleteResponse, readResponse } from './http-response.ts';

/** Reads the text in pieces of this many bytes. The connection ends after it. */
function read(text: string, pieceBytes = Number.MAX_SAFE_INTEGER, method = 'GET'): CompleteResponse {
  const bytes = Buffer.from(text);
  const reading = readResponse(method);
  let step = reading.next();
  for (let at = 0; step.done !== true; at += pieceBytes)
    step = reading.next(at < bytes.length ? bytes.subarray(at, at + pieceBytes) : undefined);
  return step.value;
}

const withLength = 'HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\na€b';
const inChunks =
  'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n1;name=value\r\na\r\n4\r\n€b\r\n0\r\ntrailer: x\r\n\r\n';

describe('reading a response', () => {
  it.each([
    ['with a length', withLength, true],
    ['in chunks', inChunks, true],
    ['after an interim response', `HTTP/1.1 100 Continue\r\n\r\n${withLength}`, true],
    ['that ends with its connection', 'HTTP/1.1 200 OK\r\n\r\na€b', false],
    ['that asks to close the connection', withLength.replace('OK', 'OK\r\nConnection: Close'), false],
    ['in HTTP/1.0', withLength.replace('1.1', '1.0'), false],
  ])('finds the body of one %s, however its bytes are split', (_kind, text, keepsAlive) => {
    for (let pieceBytes = 1; pieceBytes <= text.length + 2; pieceBytes += 1)
      expect(read(text, pieceBytes)).toMatchObject({ response: { status: 200, body: 'a€b' }, keepsAlive });
  });

  it.each([withLength, inChunks])('fails wherever the connection ends too early: %j', (text) => {
    for (let length = 0; length < text.length; length += 1)
      expect(() => read(text.slice(0, length))).toThrow('closed it');
  });

  it('expects no body after HEAD, 204 and 304', () => {
    expect(read('HTTP/1.1 200 OK\r\ncontent-length: 5\r\n\r\n', 7, 'HEAD').keepsAlive).toBe(true);
    for (const status of [204, 304]) expect(read(`HTTP/1.1 ${status}\r\n\r\n`).keepsAlive).toBe(true);
  });

  it('joins repeated headers', () => {
    expect(read('HTTP/1.1 204 No Content\r\nVia: a\r\nvia:b \r\n\r\n').response.headers).toEqual({ via: 'a, b' });
  });

  it('gives up the connection if more bytes follow the response', () => {
    expect(read(withLength + withLength).keepsAlive).toBe(false);
  });

  it.each([
    ['status line', 'SSH-2.0\r\n\r\n'],
    ['without a name', 'HTTP/1.1 200 OK\r\nnonsense\r\n\r\n'],
    ['invalid length', 'HTTP/1.1 200 OK\r\ncontent-length: 1\r\ncontent-length: 2\r\n\r\nab'],
    ['invalid length', inChunks.replace('4\r\n', '-4\r\n')],
    ['longer than it says', inChunks.replace('4\r\n', '3\r\n')],
    ['unknown transfer encoding', inChunks.replace('chunked', 'gzip')],
    ['the head is larger than', `HTTP/1.1 200 OK\r\nx: ${'y'.repeat(70_000)}`],
  ])('refuses a malformed one with "%s"', (message, text) => {
    expect(() => read(text)).toThrow(message);
  });

  it('refuses one that never ends', () => {
    const reading = readResponse('GET');
    reading.next();
    reading.next(Buffer.from('HTTP/1.1 200 OK\r\n\r\n'));
    const mebibyte = Buffer.alloc(1024 * 1024);
    expect(() => {
      for (let count = 0; count < 64; count += 1) reading.next(mebibyte);
    }).toThrow('larger than');
  });
});
