/** The relays of all nodes of a run. They tell callers by their addresses. */
import type { NodeNetwork } from '../../core/contracts/driver.ts';
import type { Callee } from '../../core/contracts/links.ts';
import type { Arrival, RelayedNode } from '../../core/contracts/project.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { packetFaults } from './packet-faults.ts';
import { Relay, type RelayStream, type Way } from './relay.ts';
import type { RelaySettings } from './wishes.ts';

/** Where a node is on its networks. */
export interface RelayPlace {
  readonly addresses: readonly string[];
  /** An address on the first network that no node has. The node sees the harness there. */
  readonly harnessAddress: string;
}

export interface RelaysOptions {
  arrive(arrival: Arrival): void;
  lost(reason: Error): void;
}

export class Relays {
  readonly network: NodeNetwork = packetFaults((node) => this.#named(node));
  readonly #options: RelaysOptions;
  readonly #nodes = new Map<string, RelayPlace & { readonly relay: Relay }>();
  readonly #byAddress = new Map<string, string>();

  constructor(options: RelaysOptions) {
    this.#options = options;
  }

  async start(node: string, place: RelayPlace, stream: RelayStream, settings: RelaySettings): Promise<void> {
    const { arrive, lost } = this.#options;
    const relay = new Relay(stream, {
      arrived: (way, caller) =>
        arrive({ from: this.#byAddress.get(way.from), to: node, callee: this.#calleeOn(node, way), caller }),
      lost: (reason) =>
        lost(new InfrastructureError('deploy', `the relay in the network of ${node} ended: ${reason}`, doctorAdvice)),
    });
    this.#nodes.set(node, { ...place, relay });
    for (const address of place.addresses) this.#byAddress.set(address, node);
    await relay.start(settings).catch((cause: unknown) => {
      const happened = `the relay in the network of ${node} can't start: ${messageOf(cause)}`;
      throw new InfrastructureError('deploy', happened, doctorAdvice, { cause });
    });
  }

  /** `node` lives in the network of `owner`, and so shares its relay. */
  share(node: string, owner: string): void {
    this.#nodes.set(node, this.#named(owner));
  }

  reach(node: string): Pick<RelayedNode, 'addresses' | 'calleeAt' | 'openDoor' | 'listeningPorts'> {
    const { relay, addresses, harnessAddress } = this.#named(node);
    const wayTo = (port: number): Way => ({ from: harnessAddress, host: addresses[0] ?? '', port });
    return {
      addresses,
      calleeAt: (port) => this.#calleeOn(node, wayTo(port)),
      openDoor: (port) => relay.openDoor(wayTo(port)),
      listeningPorts: async () => JSON.parse(await relay.ask({ does: 'list-ports' })) as readonly number[],
    };
  }

  nodeEnded(node: string): void {
    this.#nodes.get(node)?.relay.doubtDoors();
  }

  close(): void {
    for (const { relay } of this.#nodes.values()) relay.close();
  }

  #calleeOn(node: string, way: Way): Callee {
    return { host: node, port: way.port, dial: () => this.#named(node).relay.dial(way) };
  }

  #named(node: string): RelayPlace & { readonly relay: Relay } {
    const found = this.#nodes.get(node);
    if (found === undefined) throw new Error(`${node} is on no network`);
    return found;
  }
}

const doctorAdvice = '`harness doctor` tries the relay on this engine, and says what is missing';
