import { expect, it } from 'vitest';
import { hostOf } from './hosts.ts';
import { type GivenService, validated } from './schema.ts';

const read = (app: object) => hostOf(validated({ services: { app } }).services['app'] as GivenService);

it('finds every name of a service', () => {
  const networks = { front: null, back: { aliases: ['store'] } };
  expect(read({ container_name: 'shop-db', hostname: 'pg', networks, links: ['a', 'b:c'] })).toEqual({
    hostname: 'pg',
    aliases: ['shop-db', 'pg', 'store'],
    links: [
      { service: 'a', alias: 'a' },
      { service: 'b', alias: 'c' },
    ],
    published: [],
  });
  expect(read({ hostname: '' })).toEqual({ aliases: [], links: [], published: [] });
});

it.each([
  ['8000:80', ['127.0.0.1:8000 80']],
  ['0.0.0.0:8000:80/tcp', ['127.0.0.1:8000 80']],
  ['[::1]:8000:80', ['127.0.0.1:8000 80']],
  ['127.0.0.2:8000-8001:80-81', ['127.0.0.2:8000 80', '127.0.0.2:8001 81']],
  ['8000-8009:80', ['127.0.0.1:8000 80']],
  [{ target: 80, published: '8000' }, ['127.0.0.1:8000 80']],
  [{ target: 80, published: 8000, host_ip: '127.0.0.2' }, ['127.0.0.2:8000 80']],
  [{ target: 80, host_ip: '127.0.0.2' }, []],
  [80, []],
  ['0:80', []],
  ['127.0.0.1::80', []],
  ['53:53/udp', []],
])('publishes %o on loopback as %o', (given, expected) => {
  const { published } = read({ ports: [given] });
  expect(published.map(({ host, port, target }) => `${host}:${port} ${target}`)).toEqual(expected);
});
