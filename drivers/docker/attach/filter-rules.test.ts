import { describe, expect, it } from 'vitest';
import { between } from '../../../nemesis/cuts.ts';
import { addressesOf, rulesFor } from './filter-rules.ts';

const on = (...networks: readonly string[]) => new Map(networks.map((network) => [network, [`address on ${network}`]]));

/** The links between `a` and `b` that a partition cuts. */
function cutLinks(oneWay: boolean) {
  const cut = between(new Set(['a']), new Set(['b']), oneWay);
  return [
    { from: 'a', to: 'b' },
    { from: 'b', to: 'a' },
  ].flatMap((edge) => {
    const half = cut(edge);
    return half === undefined ? [] : [{ ...edge, half }];
  });
}

describe('the rules that cut a container off from another one', () => {
  it('name an address on each network that both are on, and on no other', () => {
    const addresses = new Map([
      ['a', on('back', 'front', 'other')],
      ['b', on('front', 'back', 'own')],
    ]);
    expect(rulesFor('a', cutLinks(false), addresses)).toEqual([
      { host: 'address on front', drops: 'both' },
      { host: 'address on back', drops: 'both' },
    ]);
    expect(rulesFor('a', cutLinks(false), new Map([...addresses, ['b', on('own')]]))).toEqual([]);
  });

  it('drop only what the first side sends if the cut is one way', () => {
    const addresses = new Map(['a', 'b'].map((node) => [node, on('front')]));
    expect(rulesFor('a', cutLinks(true), addresses)).toEqual([{ host: 'address on front', drops: 'sent' }]);
    expect(rulesFor('b', cutLinks(true), addresses)).toEqual([{ host: 'address on front', drops: 'received' }]);
    expect(rulesFor('c', cutLinks(true), addresses)).toEqual([]);
  });

  it('name the proxies too through which it is led to the other one', () => {
    const addresses = new Map(['a', 'b'].map((node) => [node, on('front')]));
    const proxiesBetween = (caller: string, callee: string) => [{ host: `${caller} to ${callee}`, port: 4000 }];
    expect(rulesFor('b', cutLinks(true), addresses, proxiesBetween)).toEqual([
      { host: 'address on front', drops: 'received' },
      { host: 'b to a', port: 4000, drops: 'received' },
    ]);
  });
});

it('a container has an address of IPv4, of IPv6, or of both on each network, and none while it is down', () => {
  const Networks = {
    front: { IPAddress: '172.18.0.2', GlobalIPv6Address: 'fd00::2' },
    back: { IPAddress: '172.19.0.2', GlobalIPv6Address: '' },
    down: { IPAddress: '', GlobalIPv6Address: '' },
  };
  expect([...addressesOf({ NetworkSettings: { Networks } } as never)]).toEqual([
    ['front', ['172.18.0.2', 'fd00::2']],
    ['back', ['172.19.0.2']],
    ['down', []],
  ]);
});
