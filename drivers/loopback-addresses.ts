/**
 * Gives each node an address of its own where it can't have a network: on the loopback interface of Linux. A node
 * listens on one address, and its peers are told another, where the harness answers.
 */
import { randomInt } from 'node:crypto';
import type { Preparation } from '../core/contracts/driver.ts';
import { InfrastructureError } from '../core/util/infrastructure-error.ts';
import { assertPortsFree } from '../core/util/ports.ts';
import type { NodeBinding } from './networking.ts';

const attempts = 20;
const firstNode = 10;
const nodesMax = 240;

export interface LoopbackAddresses {
  readonly bindings: ReadonlyMap<string, NodeBinding>;
  /** The address under which its peers reach a node. */
  nameOf(node: string): string;
}

export async function openLoopbackAddresses(nodes: Preparation['nodes']): Promise<LoopbackAddresses> {
  if (process.platform !== 'linux' || nodes.length > nodesMax) {
    throw new InfrastructureError(
      'deploy',
      `the target names its \`ports\`, so each node needs an address of its own, which is possible on Linux and for up to ${nodesMax} nodes`,
      '--driver docker, with a target that takes its ports from the harness; or run the harness on Linux',
    );
  }
  for (let attempt = 1; ; attempt += 1) {
    // Runs at the same time get different addresses.
    const net = `127.${randomInt(2, 250)}`;
    const addressOf = (index: number, part: number): string => `${net}.${part}.${firstNode + index}`;
    try {
      for (const [index, { ports = {} }] of nodes.entries())
        await assertPortsFree(Object.values(ports), addressOf(index, 1));
      const names = new Map(nodes.map(({ name }, index) => [name, addressOf(index, 2)]));
      return {
        bindings: new Map(nodes.map(({ name, ports = {} }, index) => [name, { host: addressOf(index, 1), ports }])),
        nameOf: (node) => names.get(node) ?? '',
      };
    } catch (error) {
      // A program that listens on all addresses has the port everywhere.
      if (attempt === attempts)
        throw new InfrastructureError('deploy', String(error instanceof Error ? error.message : error));
    }
  }
}
