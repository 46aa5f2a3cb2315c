/** Numbers and names of a run's own networks. */

/** From 198.18.0.0/15, which is set aside for tests, so that no real network is hidden. */
const nodesNet = '198.18.7';
const callersNet = '198.18.8';
/** The harness, as nodes see it. */
export const harnessAddress = `${nodesNet}.1`;
/**
 * Where the calls of clients come from, as services of a compose file see it. It is private, like the gateway of
 * Docker, since many services refuse plain HTTP from any other address, or don't trust its `X-Forwarded-For`.
 */
export const gatewayAddress = '172.31.255.1';
const firstNode = 10;
export const nodesMax = 240;

/** A node's place in the run's networks. `index` counts from 0. */
export interface Wire {
  /** The harness's end of the wire. */
  readonly device: string;
  readonly address: string;
  /** The proxies call from here on behalf of the node. Rules then replace it by the node's address. */
  readonly calledFrom: string;
}

export function wireOf(index: number): Wire {
  const last = firstNode + index;
  return { device: `node${last}`, address: `${nodesNet}.${last}`, calledFrom: `${callersNet}.${last}` };
}

export function addressesOf(wires: ReadonlyMap<string, Wire>): ReadonlyMap<string, string> {
  return new Map([...wires].map(([node, { address }]) => [node, address]));
}

/** No device has these addresses: rules redirect what is sent there. */
export function standInAddresses(names: readonly string[]): ReadonlyMap<string, string> {
  return new Map(
    names.map((name, index) => [name, `198.18.${9 + Math.floor(index / nodesMax)}.${1 + (index % nodesMax)}`]),
  );
}
