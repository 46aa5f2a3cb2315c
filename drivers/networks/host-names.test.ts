import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { expect, it, onTestFinished } from 'vitest';
import { hostNames, hostnameOf, hostsFileOf } from './host-names.ts';
import { serveNames } from './name-server.ts';

const addresses = new Map([
  ['order_api', '198.18.7.10'],
  ['db', '198.18.7.11'],
]);
const hosts = new Map([
  ['order_api', { aliases: ['both'], links: [{ alias: 'Store', service: 'db' }], published: [] }],
  ['db', { aliases: ['both', 'two\nlines'], links: [], published: [] }],
  ['left-out', { aliases: ['away'], links: [], published: [] }],
]);

it.each([
  ['etcd-1', 'etcd-1'],
  ['db.example', 'db.example'],
  ['_order_api.', 'order-api'],
  ['_', 'node'],
  ['a'.repeat(70), 'a'.repeat(63)],
])('gives the node %s a host name that Linux accepts', (node, hostname) => {
  expect(hostnameOf(node)).toBe(hostname);
});

it('tells all nodes of aliases and host names, and only its owner of a link', () => {
  expect(
    hostsFileOf(hostNames(addresses, hosts, 'db'))
      .trim()
      .split('\n'),
  ).toEqual([
    '127.0.0.1 localhost',
    '198.18.7.10 order_api',
    '198.18.7.11 db',
    '198.18.7.10 both',
    '198.18.7.11 both',
    '198.18.7.10 order-api',
  ]);
  expect(hostNames(addresses, hosts, 'order_api').get('store')).toEqual(['198.18.7.11']);
});

it('answers every DNS query, also after bytes that are none, and reports unknown hosts', async () => {
  const unknown: string[] = [];
  const { port, close } = await serveNames({
    host: '127.0.0.1',
    port: 0,
    namesFor: () => hostNames(addresses, hosts),
    onUnknown: (_caller, name) => unknown.push(name),
  });
  const other = createSocket('udp4');
  onTestFinished(() => {
    close();
    other.close();
  });
  for (const bytes of [Buffer.alloc(3), Buffer.alloc(20, 0x3f), Buffer.alloc(20, 0xff)])
    await new Promise((resolve) => other.send(bytes, port, '127.0.0.1', resolve));
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${port}`]);
  expect(await resolver.resolve4('BOTH')).toEqual(['198.18.7.10', '198.18.7.11']);
  await expect(resolver.resolve6('db')).rejects.toThrow('ENODATA');
  await expect(resolver.resolveTxt('_grpc_config.db')).rejects.toThrow('ENOTFOUND');
  await expect(resolver.resolve4('mail.example')).rejects.toThrow('ENOTFOUND');
  expect(unknown).toEqual(['mail.example']);
});
