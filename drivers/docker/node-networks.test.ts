import { describe, expect, it } from 'vitest';
import { NodeNetworks } from './node-networks.ts';
import { countScript, type FilterRule, filterScript, removedChains } from './packet-filter.ts';

/** Nodes `a` and `b` that send requests to `c`. Scripts are recorded, not run. */
function open(state: { readonly paused?: Set<string>; readonly fails?: (node: string) => boolean } = {}) {
  const ran: { node: string; script: string }[] = [];
  const addressOfC = { host: '198.19.0.1' };
  const networks = new NodeNetworks({
    rulesOf: (node, edges) =>
      edges
        .filter(({ from, to }) => from === node && to === 'c')
        .map(({ half }) => ({
          ...addressOfC,
          port: node === 'a' ? 1001 : 1002,
          drops: half === 'request' ? 'both' : 'received',
        })),
    run: async (node, script) => {
      if (state.paused?.has(node) === true) return undefined;
      if (state.fails?.(node) === true) throw new Error(`${node} is out of reach`);
      ran.push({ node, script });
      return script.includes('awk') ? '3' : '';
    },
  });
  const dropsIn = (node: string) =>
    ran.findLast((one) => one.node === node)?.script.match(/(?<=^-A \S+ ).*(?= -j DROP$)/gm) ?? [];
  return { networks, ran, dropsIn, addressOfC };
}

const both = [
  { from: 'a', to: 'c', half: 'request' },
  { from: 'b', to: 'c', half: 'response' },
] as const;

describe('a cut', () => {
  it('of requests drops packets in both directions, and of responses only those that come back', async () => {
    const { networks, ran, dropsIn } = open();
    await networks.cut(both);
    expect(ran.map(({ node }) => node)).toEqual(['a', 'b']);
    expect(dropsIn('a')).toEqual(['-p tcp -d 198.19.0.1 --dport 1001', '-p tcp -s 198.19.0.1 --sport 1001']);
    expect(dropsIn('b')).toEqual(['-p tcp -s 198.19.0.1 --sport 1002']);
  });

  it('changes nothing in nodes that send no requests over the cut links', async () => {
    const { networks, ran } = open();
    const cut = await networks.cut([{ from: 'c', to: 'a', half: 'request' }]);
    await networks.refresh('c');
    await cut.heal();
    expect(ran).toEqual([]);
  });

  it('counts the dropped packets of all nodes', async () => {
    const { networks } = open();
    expect(await (await networks.cut(both)).droppedPackets()).toBe(6);
  });

  it('can be healed without healing another one, and twice without harm', async () => {
    const { networks, ran } = open();
    const first = await networks.cut(both);
    await networks.cut(both);
    await first.heal();
    await first.heal();
    expect(ran.at(-1)?.script).toBe(
      filterScript(new Map([['2', [{ host: '198.19.0.1', port: 1002, drops: 'received' }]]])),
    );
  });

  it('is applied to a paused node when it is resumed, unless it was healed before', async () => {
    const paused = new Set(['a']);
    const { networks, dropsIn } = open({ paused });
    const cut = await networks.cut(both);
    expect(dropsIn('a')).toEqual([]);
    paused.clear();
    await networks.refresh('a');
    expect(dropsIn('a')).toHaveLength(2);
    await cut.heal();
    await networks.refresh('a');
    expect(dropsIn('a')).toEqual([]);
  });

  it('follows a node that has another address after a restart, in every node that is cut off from it', async () => {
    const { networks, dropsIn, addressOfC } = open();
    await networks.cut(both);
    addressOfC.host = 'fd00::7';
    await networks.refresh('c');
    expect(dropsIn('a')).toEqual(['-p tcp -d fd00::7 --dport 1001', '-p tcp -s fd00::7 --sport 1001']);
    expect(dropsIn('b')).toEqual(['-p tcp -s fd00::7 --sport 1002']);
  });

  it('that fails in one node is healed in the others', async () => {
    let broken = true;
    const { networks, ran } = open({ fails: (node) => node === 'b' && broken });
    await expect(networks.cut(both)).rejects.toThrow('b is out of reach');
    broken = false;
    expect(ran.at(-1)).toEqual({ node: 'a', script: filterScript(new Map()) });
  });
});

describe('the script that sets the filters', () => {
  const rule: FilterRule = { host: '198.19.0.1', drops: 'both' };

  it('drops packets of any protocol if the rule names no port', () => {
    expect(filterScript(new Map([['1', [rule]]])).match(/^-A .*$/gm)).toEqual([
      expect.stringMatching(/^-A SEAMPROOF-1-\w+ -p tcp -d 198.19.0.1 -j DROP$/),
      expect.stringMatching(/^-A SEAMPROOF-1-\w+ -s 198.19.0.1 -j DROP$/),
    ]);
  });

  it('needs ip6tables only for an address of IPv6', () => {
    const needsIt = (rules: readonly FilterRule[]) =>
      !filterScript(new Map([['1', rules]])).includes('command -v ip6tables');
    expect([needsIt([rule]), needsIt([rule, { ...rule, host: 'fd00::2' }])]).toEqual([false, true]);
  });

  it('gives a cut another chain when its rules change, and counts the packets of that one', () => {
    const chainIn = (script: string) => /SEAMPROOF-1-\w+/.exec(script)?.[0];
    const moved = { ...rule, host: '198.19.0.2' };
    expect(chainIn(countScript('1', [rule]))).toBe(chainIn(filterScript(new Map([['1', [rule]]]))));
    expect(chainIn(countScript('1', [moved]))).not.toBe(chainIn(countScript('1', [rule])));
  });
});

it('only chains of the harness count as removed, not error messages of iptables', () => {
  expect(removedChains('SEAMPROOF-1\nSEAMPROOF-2')).toEqual(['SEAMPROOF-1', 'SEAMPROOF-2']);
  expect(removedChains('sh: 2: iptables: not found')).toEqual([]);
});
