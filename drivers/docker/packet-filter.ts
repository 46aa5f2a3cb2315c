/**
 * Writes the shell scripts that set packet filters inside a node's own network. Each cut is a chain of `iptables` rules
 * that drop packets between the node and some other addresses. The functions here are pure: they return a script and
 * run nothing.
 */
import { createHash } from 'node:crypto';
import { isIPv6 } from 'node:net';

export interface FilterRule {
  /** The address at the other end. */
  readonly host: string;
  /** The TCP port at the other end. Absent: packets of any port and protocol are dropped. */
  readonly port?: number;
  /** Which packets are dropped: those that the node sends, those that it receives, or both. */
  readonly drops: 'sent' | 'received' | 'both';
}

/** The rules of one node, by the id of their cut. */
export type Cuts = ReadonlyMap<string, readonly FilterRule[]>;

/** Only chains of the harness have names that begin like this. */
const prefix = 'SEAMPROOF-';
const digitsOfRules = 8;

/** The name depends on the rules: if an address changes, the cut gets a new chain that replaces the old one. */
function chainOf(cut: string, rules: readonly FilterRule[]): string {
  return `${prefix}${cut}-${createHash('sha256').update(JSON.stringify(rules)).digest('hex').slice(0, digitsOfRules)}`;
}

/** IPv4 and IPv6 have filters of their own. */
const families = [
  { program: 'iptables', isOf: ({ host }: FilterRule) => !isIPv6(host), first: [] },
  {
    program: 'ip6tables',
    isOf: ({ host }: FilterRule) => isIPv6(host),
    // Neighbour discovery, which does for IPv6 what ARP does for IPv4. Without its answers, a cut in one direction
    // would cut both.
    first: ['-p icmpv6 --icmpv6-type 135 -j RETURN', '-p icmpv6 --icmpv6-type 136 -j RETURN'],
  },
] as const;

/**
 * A script for `sh` that adds the chains of `wanted` which are missing, and removes the harness's other chains. It
 * prints the names of the removed ones. Chains that exist already stay as they are, with their packet counts.
 */
export function filterScript(wanted: Cuts): string {
  return [
    'set -e',
    ...families.flatMap(({ program, isOf, first }) => {
      const chains = [...wanted]
        .map(([cut, rules]) => ({ chain: chainOf(cut, rules), rules: rules.filter(isOf) }))
        .filter(({ rules }) => rules.length > 0);
      const script = [
        ...chains.flatMap(({ chain, rules }) => [
          `if ! ${program} -w -n -L ${chain} >/dev/null 2>&1; then`,
          `  ${program}-restore -w --noflush <<'RULES'`,
          '*filter',
          `:${chain} - [0:0]`,
          ...first.map((words) => `-A ${chain} ${words}`),
          ...rules.flatMap((rule) => packetsOf(rule).map((words) => `-A ${chain} ${words} -j DROP`)),
          `-I OUTPUT -j ${chain}`,
          `-I INPUT -j ${chain}`,
          'COMMIT',
          'RULES',
          'fi',
        ]),
        // Removed last, so that a chain that replaces another one leaves no gap.
        `for chain in $(${program} -w -S | sed -n 's/^-N \\(${prefix}[^ ]*\\)$/\\1/p'); do`,
        `  case " ${chains.map(({ chain }) => chain).join(' ')} " in *" $chain "*) continue;; esac`,
        `  ${program} -w -D OUTPUT -j "$chain"; ${program} -w -D INPUT -j "$chain"; ${program} -w -F "$chain"; ${program} -w -X "$chain"; echo "$chain"`,
        'done',
      ];
      // Some images have no program for IPv6. They need none unless there is an address to cut off.
      return program === 'ip6tables' && chains.length === 0
        ? [`if command -v ${program} >/dev/null; then`, ...script, 'fi']
        : script;
    }),
  ].join('\n');
}

/**
 * Finds the removed chains in the output of that script. The output may contain error messages of `iptables` as well.
 */
export function removedChains(printed: string): readonly string[] {
  return printed.split('\n').filter((line) => line.startsWith(prefix));
}

function packetsOf({ host, port, drops }: FilterRule): readonly string[] {
  // Only TCP: to a program that sends anything else, the system would report the drop as an error, which no real
  // partition does. Such packets are dropped by the node that receives them.
  const sent = `-p tcp -d ${host}${port === undefined ? '' : ` --dport ${port}`}`;
  const received = port === undefined ? `-s ${host}` : `-p tcp -s ${host} --sport ${port}`;
  switch (drops) {
    case 'sent':
      return [sent];
    case 'received':
      return [received];
    case 'both':
      return [sent, received];
  }
}

/** A script for `sh` that prints how many packets a cut has dropped. */
export function countScript(cut: string, rules: readonly FilterRule[]): string {
  const lists = families
    .map(({ program }) => `${program} -w -n -v -x -L ${chainOf(cut, rules)} 2>/dev/null`)
    .join('; ');
  return `{ ${lists}; } | awk '$3 == "DROP" { sum += $1 } END { print sum + 0 }'`;
}
