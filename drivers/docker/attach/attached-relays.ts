/**
 * Relays in the networks of the user's containers, each in a container of the run. A relay ends with its stream, also
 * when the harness is killed, and removes its rules then.
 */
import type { NodeAddress } from '../../../core/contracts/driver.ts';
import type { Arrival } from '../../../core/contracts/links.ts';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { Journal } from '../../journal.ts';
import { type RelayPlace, Relays } from '../../relay/relays.ts';
import type { Engine } from '../engine.ts';
import { ensureRelayImage } from '../image.ts';
import { labelsOf } from '../labels.ts';
import { placeOf, runRelay } from '../relay-stream.ts';
import { removeRelays } from '../removal.ts';

export interface AttachedRelaysOptions {
  readonly engine: Engine;
  readonly journal: Journal;
  readonly base: string | undefined;
  readonly note: (text: string) => void;
  /** The ids of the containers, by node. */
  readonly containers: ReadonlyMap<string, string>;
  readonly lost: (reason: Error) => void;
}

export class AttachedRelays {
  readonly #options: AttachedRelaysOptions;
  readonly #relays: Relays;
  readonly #nodes = new Set<string>();
  #image: Promise<string> | undefined;
  #arrive: ((arrival: Arrival) => void) | undefined;
  #hasLostOne = false;

  constructor(options: AttachedRelaysOptions) {
    this.#options = options;
    this.#relays = new Relays({
      arrive: (arrival) => this.#arrive?.(arrival),
      passesStrangers: true,
      remark: options.note,
      lost: (reason) => {
        this.#hasLostOne = true;
        options.lost(reason);
      },
    });
  }

  /** Changes nothing in the node's network. */
  async openDoor(node: string, port: number): Promise<NodeAddress> {
    await this.#add(node);
    return this.#relays.reach(node).openDoor(port);
  }

  /** Connections that are open already are reset, so that nodes open new ones. */
  async intercept(arrive: (arrival: Arrival) => void): Promise<void> {
    const nodes: string[] = [];
    for (const node of this.#options.containers.keys())
      if ((await this.#placeOf(node)).addresses.length > 0) nodes.push(node);
    await allOf(nodes.filter((node) => !this.#nodes.has(node)).map((node) => this.#add(node)));
    this.#arrive = arrive;
    await allOf(nodes.map((node) => this.#relays.intercept(node, { acceptsAll: false })));
  }

  nodeEnded(node: string): void {
    this.#relays.forget(node);
    this.#relays.nodeEnded(node);
  }

  /** Must be called after a container was restarted: it has a new network. */
  async refresh(node: string): Promise<void> {
    if (!this.#nodes.has(node)) return;
    await this.#add(node);
    if (this.#arrive !== undefined) await this.#relays.intercept(node, { acceptsAll: false });
  }

  /** Resolves with what could not be removed. */
  async close(): Promise<readonly string[]> {
    if (this.#image === undefined) return [];
    const { engine, journal } = this.#options;
    // A relay that was killed has left its rules, which would break the user's service. A new one removes them.
    if (this.#hasLostOne) await Promise.allSettled([...this.#nodes].map((node) => this.#add(node)));
    this.#relays.close();
    return (await removeRelays(engine.docker, journal.runId)).left;
  }

  async #placeOf(node: string): Promise<RelayPlace> {
    const { engine, containers } = this.#options;
    return placeOf(await engine.docker.getContainer(containers.get(node) ?? '').inspect());
  }

  async #add(node: string): Promise<void> {
    const { engine, journal, base, note, containers } = this.#options;
    const { runId } = journal;
    const place = await this.#placeOf(node);
    // With `network_mode: host`, a relay would take the connections of the whole machine.
    if (place.addresses.length === 0)
      throw new InfrastructureError(
        'deploy',
        `${node} has no network of its own, so no relay can reach its port`,
        'connect it to a network of the engine, or leave it out of the target',
      );
    if (this.#image === undefined) {
      journal.append({ entry: 'made', driver: 'docker', thing: { runId, engine: engine.address, holds: 'relays' } });
      this.#image = ensureRelayImage(engine, { note, ...defined({ base }) });
    }
    const stream = await runRelay(engine.docker, await this.#image, containers.get(node) ?? '', labelsOf(runId));
    this.#nodes.add(node);
    await this.#relays.add(node, place, stream);
  }
}

/** Waits for all before it rejects, so that no relay starts after the others were removed. */
async function allOf(works: readonly Promise<void>[]): Promise<void> {
  for (const result of await Promise.allSettled(works)) if (result.status === 'rejected') throw result.reason;
}
