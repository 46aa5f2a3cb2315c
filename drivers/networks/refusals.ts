/**
 * Records the ports of localhost at which connections were refused, whatever the caller's language. The kernel refuses
 * a SYN with a reset whose sequence number is 0 (RFC 9293, 3.10.7.1), and a packet rule adds its port to a set. The
 * rule exists only in the run's own network namespaces, and a closed port stays closed.
 */
import { runTool } from './tools.ts';

const table = 'inet seamproof_refusals';
const record = 'tcp flags == rst | ack tcp sequence 0 add @ports { tcp sport }';
/** The first two lines drop what an earlier start has recorded. */
const rules = `
table ${table}
delete table ${table}
table ${table} {
  set ports { type inet_service; flags dynamic; size 64; }
  chain out { type filter hook output priority -300; ip daddr 127.0.0.0/8 ${record}; ip6 daddr ::1 ${record}; }
}
`;

/** `into`: the words that enter the namespace. A kernel that can't do this only costs the user some advice. */
export async function recordRefusals(into: readonly string[]): Promise<void> {
  await runTool([...into, 'nft', '-f', '-'], rules).catch(() => undefined);
}

export async function refusedPorts(into: readonly string[]): Promise<readonly number[]> {
  const listed = await runTool([...into, 'nft', `list set ${table} ports`]).catch(() => '');
  return (/elements = \{([^}]*)/.exec(listed)?.[1]?.match(/\d+/g) ?? []).map(Number);
}
