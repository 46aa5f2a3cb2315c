/**
 * The last guard against clients that go around the proxies, as a native library does when it follows the addresses
 * that nodes advertise. A fault then breaks a connection that was only used to say hello, and counts as proven.
 */
import type { ConnectionRecord } from '../../../core/evidence/index.ts';
import type { ReadEvidence } from './doubtful-reads.ts';

const isOfClients = (link: string): boolean => link.startsWith('client->');

/** How many bytes the connection carried for clients of the harness. */
export function clientBytesOf({ edge, requestBytes, responseBytes }: ConnectionRecord): number {
  return isOfClients(edge) ? requestBytes + responseBytes : 0;
}

/** No protocol writes in less than a byte, so clients that use their links never get this remark. */
export function doubtOfBypass({ history, faults, workload }: ReadEvidence, clientBytes: number): string | undefined {
  const fault = faults.find(({ targets }) => targets.some(isOfClients));
  if (fault === undefined) return undefined;
  const writes = history.filter(({ type, f }) => type === 'ok' && workload.functions[f]?.pure !== true).length;
  if (clientBytes >= writes) return undefined;
  return (
    `the clients went around the proxies, so ${fault.nemesis} missed them: ${writes} writes succeeded, but their links ` +
    `carried only ${clientBytes} bytes; make the client connect only to the \`host\` and \`port\` that the harness gives it`
  );
}
