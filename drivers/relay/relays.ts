/** The relays of all nodes of a run. They tell callers by their addresses. */
import type { NodeNetwork, RelayedNode } from '../../core/contracts/driver.ts';
import type { Arrival, Callee } from '../../core/contracts/links.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { freePorts } from '../../core/util/ports.ts';
import { Door } from './door.ts';
import { packetFaults } from './packet-faults.ts';
import { Relay, type RelayStream, type Way } from './relay.ts';
import { splice } from './splice.ts';
import type { TunnelSocket } from './tunnel-socket.ts';
import type { Call, Question, RelaySettings } from './wishes.ts';

/** Where a node is on its networks. */
export interface RelayPlace {
  readonly addresses: readonly string[];
  /** An address on the first network that no node has. The node sees the harness there. */
  readonly harnessAddress: string;
}

export interface RelaysOptions {
  arrive(arrival: Arrival): void;
  /** Callers that are no nodes reach them at once, and don't arrive. */
  readonly passesStrangers?: true;
  readonly onUnknownName?: ((node: string, name: string) => void) | undefined;
  /** See `packetFaults`. */
  readonly cutsAtBothEnds?: true;
  /** Where a stream can break unnoticed: each relay ends once it has been asked nothing for so long. */
  readonly silenceMs?: number;
  readonly remark?: (text: string) => void;
  /** For a relay that fails. */
  readonly advice?: string;
  lost(reason: Error, node: string): void;
}

export class Relays {
  readonly network: NodeNetwork;
  readonly #options: RelaysOptions;
  readonly #nodes = new Map<string, RelayPlace & { readonly relay: Relay }>();
  readonly #byAddress = new Map<string, string>();
  readonly #strangers = new Map<TunnelSocket, string>();
  readonly #doors: (readonly [node: string, door: Door])[] = [];

  constructor(options: RelaysOptions) {
    this.#options = options;
    this.network = packetFaults((node) => this.#named(node), options.cutsAtBothEnds === true);
  }

  /** Replaces the relay that the node has. */
  async add(node: string, place: RelayPlace, stream: RelayStream): Promise<void> {
    const relay = new Relay(stream, {
      arrived: (way, caller) => this.#arrived(node, way, caller),
      refusedName: (name) => this.#options.onUnknownName?.(node, name),
      lost: (reason) => this.#options.lost(this.#failure(node, 'ended', reason), node),
    });
    this.#nodes.get(node)?.relay.close();
    this.#nodes.set(node, { ...place, relay });
    for (const address of place.addresses) this.#byAddress.set(address, node);
    // A node that came back with another address may have called before this. It must not stay past the proxies.
    for (const [caller, from] of this.#strangers)
      if (place.addresses.includes(from)) caller.fail('ECONNRESET', new Error('its caller is a node'));
    await relay
      .greet(this.#options.silenceMs)
      .catch((cause: unknown) => Promise.reject(this.#failure(node, "can't start", cause)));
  }

  /** Resolves once every new connection to the node passes its relay. */
  async intercept(node: string, settings: RelaySettings): Promise<void> {
    const asked = this.ask(node, { does: 'intercept', ...settings });
    const answer = await asked.catch((cause: unknown) =>
      Promise.reject(this.#failure(node, "can't set its rules", cause)),
    );
    if (answer === 'half-open')
      this.#options.remark?.(
        `open connections to ${node} could not be reset at both ends (\`ss --kill\`), so a consumer may get nothing until its next heartbeat`,
      );
  }

  ask(node: string, question: Question): Promise<string> {
    return this.#named(node).relay.ask(question);
  }

  /** `node` lives in the network of `owner`, and so shares its relay. */
  share(node: string, owner: string): void {
    this.#nodes.set(node, this.#named(owner));
  }

  reach(node: string): Pick<RelayedNode, 'addresses' | 'calleeAt' | 'openDoor' | 'listeningPorts'> {
    const { addresses, harnessAddress: from } = this.#named(node);
    const wayTo = (port: number): Way => ({ from, host: addresses[0] ?? '', port });
    return {
      addresses,
      calleeAt: (port) => this.#calleeOn(node, wayTo(port)),
      openDoor: async (port) => {
        const [free = 0] = await freePorts(1);
        const address = { host: '127.0.0.1', port: free };
        this.#doors.push([node, new Door(address, () => this.#dial(node, wayTo(port)).connect())]);
        return address;
      },
      listeningPorts: async () => JSON.parse(await this.ask(node, { does: 'list-ports' })) as number[],
    };
  }

  /** For a node that has lost its addresses, which another may get. */
  forget(node: string): void {
    for (const [address, owner] of this.#byAddress) if (owner === node) this.#byAddress.delete(address);
  }

  /** Until `add` gives it another, calls to the node are reset. */
  remove(node: string): void {
    this.forget(node);
    this.#named(node).relay.close();
  }

  nodeEnded(node: string): void {
    for (const [owner, door] of this.#doors) if (owner === node) void door.doubt();
  }

  close(): void {
    for (const [, door] of this.#doors) door.close();
    for (const { relay } of this.#nodes.values()) relay.close();
  }

  #arrived(node: string, way: Way, caller: TunnelSocket): void {
    const from = this.#byAddress.get(way.from);
    if (from === undefined && this.#options.passesStrangers === true) {
      this.#strangers.set(
        caller.on('close', () => this.#strangers.delete(caller)),
        way.from,
      );
      splice(caller, this.#dial(node, way).connect());
    } else this.#options.arrive({ from, to: node, callee: this.#calleeOn(node, way), caller });
  }

  #calleeOn(node: string, way: Way): Callee {
    return { host: node, port: way.port, dial: () => this.#dial(node, way) };
  }

  #dial(node: string, { from, host, port }: Way): { socket: TunnelSocket; connect(): TunnelSocket } {
    const { relay, addresses } = this.#named(node);
    // A container that has no holder may come back with another address.
    const call: Call = { does: 'call', from, host: addresses.includes(host) ? host : (addresses[0] ?? ''), port };
    const socket = relay.socket();
    return { socket, connect: () => socket.open(call) };
  }

  #named(node: string): RelayPlace & { readonly relay: Relay } {
    const found = this.#nodes.get(node);
    if (found === undefined) throw new Error(`${node} is on no network`);
    return found;
  }

  #failure(node: string, happened: string, cause: unknown): InfrastructureError {
    const message = `the relay in the network of ${node} ${happened}: ${messageOf(cause)}`;
    return new InfrastructureError('deploy', message, this.#options.advice ?? doctorAdvice, { cause });
  }
}

const doctorAdvice = '`harness doctor` tries the relay on this engine, and says what is missing';
