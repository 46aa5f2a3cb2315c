import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { issueCertificate } from '../../proxy/index.ts';
import { trustNodes } from '../runs/deploy/trust.ts';
import { isReady } from './readiness.ts';

async function addressOf(server: Server): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function selfSigned(): Promise<string> {
  const { key, cert } = await issueCertificate(['elsewhere']);
  return addressOf(createHttpsServer({ key, cert }, (_, response) => response.setHeader('connection', 'close').end()));
}

const ask = (url: string): Promise<boolean> => isReady(url, '', new AbortController().signal);

test('a node with TLS is asked whatever its certificate, but only while it is a node of a run', async () => {
  const [node, other] = [`https://${await selfSigned()}`, `https://${await selfSigned()}`];
  const distrust = trustNodes([node]);
  expect(await ask(node)).toBe(true);
  expect((await fetch(`${node}/state`)).status).toBe(200);
  await expect(ask(other)).rejects.toThrow(/certificate/);
  distrust();
  await expect(ask(node)).rejects.toThrow(/certificate/);
});

test('a node that speaks TLS although its port does not say so fails with the name of the option', async () => {
  await expect(ask(`http://${await selfSigned()}`)).rejects.toThrow('it speaks TLS: give its port `tls: true`');
});

test('a node without TLS whose port says `tls` fails with that reason', async () => {
  await expect(ask(`https://${await addressOf(createHttpServer())}`)).rejects.toThrow("it doesn't speak TLS");
});

test('a node that hangs up on HTTP fails with the way to ask it otherwise', async () => {
  const address = await addressOf(createServer((socket) => socket.once('data', () => socket.destroy())));
  await expect(ask(`http://${address}`)).rejects.toThrow("say `ready: 'tcp'`");
});
