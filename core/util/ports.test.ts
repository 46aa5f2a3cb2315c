import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { assertPortsFree, freePorts, randomPort } from './ports.ts';

test('free ports are different, can be listened on, and lie below the range for outgoing connections', async () => {
  const ports = await freePorts(60);
  expect(new Set(ports).size).toBe(60);
  await assertPortsFree(ports);
  const [firstEphemeral = ''] = readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8').split('\t');
  expect(Math.max(...ports)).toBeLessThan(Number(firstEphemeral));
});

test('the error about a port that is in use names the port and says what to do', async () => {
  const [busy = 0, free = 0] = await freePorts(2);
  const server = createServer().listen(busy, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  await expect(assertPortsFree([free, busy])).rejects.toThrow(
    `Cannot listen on 127.0.0.1, port ${busy} (in use). Stop what uses it`,
  );
  await expect(assertPortsFree([free])).resolves.toBeUndefined();
});

test('ports are checked at the address that nodes will listen on', async () => {
  const [port = 0] = await freePorts(1, '::1');
  const server = createServer().listen(port, '::1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  await expect(assertPortsFree([port], '::1')).rejects.toThrow(`Cannot listen on ::1, port ${port} (in use)`);
  await expect(assertPortsFree([port])).resolves.toBeUndefined();
});

test('two nodes with the same port are an error even when the port is free', async () => {
  const [port = 0] = await freePorts(1);
  await expect(assertPortsFree([port, port])).rejects.toThrow(`Port ${port} is wanted by more than one node`);
});

test('a proxy gets no port that was chosen for a node, although nothing listens on it yet', async () => {
  const ofNodes = new Set(await freePorts(50));
  expect(Array.from({ length: 20_000 }, randomPort).filter((port) => ofNodes.has(port))).toEqual([]);
});
