/**
 * Breaks the clocks and disks of the reference pipeline's nodes, through their endpoint `/faults`. Requests need the
 * fault key.
 */
import { request } from 'undici';
import { withDeadline } from '../../core/util/deadline.ts';
import type { Addresses, TargetDefinition } from '../../harness/api/exports/target.ts';

type NodeFaultSwitch = ReturnType<NonNullable<TargetDefinition['nodeFaults']>>;
type NodeFaultState = Awaited<ReturnType<NodeFaultSwitch['state']>>;

const timeoutMs = 2000;

export function referenceNodeFaults(addresses: Addresses, faultKey: string): NodeFaultSwitch {
  const call = async (
    node: string,
    method: 'GET' | 'PATCH',
    body: object | undefined,
    signal: AbortSignal,
  ): Promise<NodeFaultState> => {
    const address = addresses.get(node);
    if (address === undefined) throw new Error(`there is no node ${node}`);
    return withDeadline(signal, timeoutMs, async (deadline) => {
      const response = await request(`${address}/faults`, {
        method,
        headers: { 'x-fault-key': faultKey, 'content-type': 'application/json' },
        signal: deadline,
        ...(body === undefined ? {} : { body: JSON.stringify(body) }),
      });
      const text = await response.body.text();
      if (response.statusCode !== 200)
        throw new Error(`${node} responded with ${response.statusCode} to ${method} /faults: ${text}`);
      return JSON.parse(text) as NodeFaultState;
    });
  };
  return {
    state: (node, signal) => call(node, 'GET', undefined, signal),
    apply: (node, change, signal) => call(node, 'PATCH', change, signal),
  };
}
