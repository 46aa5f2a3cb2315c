import { request } from 'undici';
import { describe, expect, test } from 'vitest';
import { callTcp, forEver, openPlane, serveHttp, serveLedger, serveTcp } from '../test-support/index.ts';

describe('a slow link', () => {
  test('delays the request and the response for as long as their bytes take', async () => {
    const plane = openPlane();
    const callee = await serveLedger();
    const asked: (readonly ['request' | 'response', number])[] = [];
    plane.plane.addRule({
      id: 'narrow',
      decide: () => ({
        label: 'narrow',
        does: 'slow',
        until: forEver,
        transferMs: (way, bytes) => {
          asked.push([way, bytes]);
          return 30;
        },
      }),
    });
    const response = await request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/registers/a`, {
      method: 'PUT',
      body: 'x'.repeat(100_000),
    });
    expect(await response.body.text()).toBe('entry 1');
    const [record] = await plane.recorded(1);
    const bytesOf = (way: string) => asked.reduce((sum, [of, bytes]) => sum + (of === way ? bytes : 0), 0);
    expect([bytesOf('request'), bytesOf('response')]).toEqual([record?.requestBytes, record?.responseBytes]);
    expect(record?.requestBytes).toBeGreaterThan(100_000);
    const { receivedAt = 0, forwardedAt = 0, respondedAt = 0, endedAt = 0 } = record ?? {};
    expect(forwardedAt - receivedAt).toBeGreaterThan(28e6);
    expect(endedAt - respondedAt).toBeGreaterThan(28e6);
  });

  test('lets an event stream flow slowly and in order', async () => {
    const plane = openPlane();
    let send: (event: string) => void = () => undefined;
    const callee = await serveHttp((_, response) => {
      send = (event) => response.write(`data: ${event}\n\n`);
      send('first');
    });
    let waitMs = 20;
    plane.plane.addRule({
      id: 'narrow',
      decide: () => ({ label: 'narrow', does: 'slow', transferMs: () => waitMs--, until: forEver }),
    });
    const caller = await callTcp(await plane.edgeTo(callee.port));
    caller.socket.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
    await caller.until('first');
    for (const event of ['second', 'third', 'last']) send(event);
    await caller.until('last');
    expect(caller.received().toString()).toMatch(/first.*second.*third.*last/s);
  });

  test('still shows the caller that the callee closed the connection in the middle of its response', async () => {
    const plane = openPlane();
    const callee = await serveTcp((socket) => {
      socket.on('data', () => {
        socket.write('HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nonly this');
        socket.end();
      });
    });
    plane.plane.addRule({
      id: 'narrow',
      decide: () => ({ label: 'narrow', does: 'slow', transferMs: () => 5, until: forEver }),
    });
    await expect(
      request(`http://127.0.0.1:${await plane.edgeTo(callee.port)}/`, { method: 'GET' }).then((response) =>
        response.body.text(),
      ),
    ).rejects.toThrow();
    expect(await plane.recorded(1)).toMatchObject([{ outcome: 'callee-closed' }]);
  });
});
