/** The packet rules of a relay. They need no native code, no sysctl, and no module that small kernels lack. */

export const relayPort = 61_999;
/** Reserved addresses. The relay gets connections at `240.<interface>.<two bytes of the port>`. */
export const encodedNet = '240.0.0.0/8';
const encodedBase = 0xf0_00_00_00;

/**
 * Leads every TCP connection that arrives at the addresses `own` to the relay.
 *
 * A closed port must still refuse, or scripts that wait for a port would go on too early. So the first SYN for a port
 * goes to the kernel (`ask`). If that accepts, `learn` notes the port and spoils the answer, and the caller repeats its
 * SYN at once. A refusal takes the port off the list.
 *
 * The relay calls its node from `127.b.c.d` on behalf of `a.b.c.d`, and `pose` restores the first byte.
 */
export function relayRules(own: readonly string[], acceptsAll: boolean): string {
  const each = (rule: (address: string, index: number) => string): string => own.map(rule).join('\n');
  return `
  set open { type ipv4_addr . inet_service; flags dynamic; size 65535; }
  chain ask { type filter hook prerouting priority -300
    ${acceptsAll ? '' : 'iif != lo tcp flags & (syn | ack) == syn ip daddr . tcp dport != @open notrack'}
  }
  chain learn { type filter hook output priority -150
    ct state invalid tcp flags & (syn | ack) == syn | ack ip saddr . tcp sport @open drop
    ct state invalid tcp flags & (syn | ack) == syn | ack add @open { ip saddr . tcp sport } tcp ackseq set 0
    tcp flags & rst == rst tcp sequence 0 delete @open { ip saddr . tcp sport }
  }
  chain arrive { type nat hook prerouting priority -101
    ${each((address, index) => `ip daddr ${address} tcp dport != ${relayPort} dnat ip to @th,0,32 & 0xffff | ${encodedBase + index * 0x1_00_00} : ${relayPort}`)}
  }
  chain refuse { type filter hook input priority 0
    meta nfproto ipv4 iif != lo ct direction original ct status & dnat == 0 tcp flags & rst == 0 reject with tcp reset
  }
  chain pose { type nat hook postrouting priority 99
    ${each((address) => `ip saddr 127.0.0.0/8 ip daddr ${address} meta l4proto tcp snat ip to ip saddr & 0.255.255.255 | ${Number.parseInt(address, 10)}.0.0.0 : 1024-32767`)}
  }`;
}

/** The interface and the port that a caller has asked for, from the address at which it arrived. */
export function decode(localAddress: string): { readonly index: number; readonly port: number } {
  const [, index = 0, high = 0, low = 0] = localAddress.split('.').map(Number);
  return { index, port: high * 256 + low };
}

/** An engine's internal networks still lead to its own machine. These rules outlive the relay. */
export function confinement(networks: readonly string[], forbidden: readonly string[]): string {
  const allowed = ['127.0.0.0/8', '224.0.0.0/4', ...networks];
  return `
  chain leave { type filter hook output priority 0
    ct state { established, related, invalid, untracked } accept
    ${forbidden.map((address) => `ip daddr ${address} reject`).join('\n')}
    ${allowed.map((network) => `ip daddr ${network} accept`).join('\n')}
    ip6 daddr ::1 accept
    reject
  }`;
}
