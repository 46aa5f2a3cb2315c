/** Counts the requests on each link while the load runs. The traffic of a long run is too large to read again. */

import type { EdgeName } from '../../../../core/contracts/links.ts';
import { copyLabel, type EvidenceNode, type TrafficRecord } from '../../../../core/evidence/index.ts';
import type { LinkLoad, RoleLink } from '../../../../core/evidence/link-load.ts';
import { hasFailed } from '../../../../core/evidence/storm.ts';
import { isServed, type Recorder } from '../../../../core/history/index.ts';
import { clients } from '../../../../nemesis/index.ts';
import { linkNameOf } from '../../../../nemesis/select-links.ts';
import { bringsWork, type SeenSeam } from '../../../plan/index.ts';

interface Counted extends RoleLink {
  readonly requests: number[];
  readonly failed: number[];
  readonly failedConnects: number[];
  readonly broken: number[];
}

function count(counts: number[], at: number): void {
  const second = Math.floor(at / 1e9);
  while (counts.length <= second) counts.push(0);
  counts[second] = (counts[second] ?? 0) + 1;
}

export class LinkMeter {
  readonly #links = new Map<string, Counted>();
  /** The same by the names of nodes, which each record has. */
  readonly #byEdge = new Map<string, Counted>();
  readonly #customers = { arrived: [] as number[], served: [] as number[] };
  readonly #roles = new Map<string, string>();
  readonly #failedConnections = new Set<number | undefined>();

  /** `seams`: those of each journey, if they were learned. */
  constructor(nodes: readonly EvidenceNode[], seams: readonly (readonly SeenSeam[])[] = []) {
    this.know(nodes);
    for (const [name, [first, ...others]] of Map.groupBy(seams.flat(), (edge) => linkNameOf({ edge })))
      if (first !== undefined)
        this.#links.set(name, {
          ...this.#newLink(first),
          perCustomer: (others.length + 1) / seams.length,
          ...([first, ...others].some(bringsWork) && { bringsWork: true }),
        });
  }

  /** A later copy of the system may have other nodes. */
  know(nodes: readonly EvidenceNode[]): void {
    for (const { name, role } of nodes) this.#roles.set(name, role);
  }

  readonly roleOf = (node: string): string => this.#roles.get(node) ?? node;

  /** Its counts go on growing. */
  get load(): LinkLoad {
    return { customers: this.#customers, links: [...this.#links.values()] };
  }

  add(record: TrafficRecord): void {
    const { outcome, faults, purpose, connection, receivedAt } = record;
    if (faults.includes(copyLabel)) return;
    const link = this.#byEdge.get(record.edge) ?? this.#linkOf(record);
    if (purpose !== 'setup') {
      count(link.requests, receivedAt);
      if (hasFailed(record)) count(link.failed, receivedAt);
    }
    if (outcome === 'completed' || this.#failedConnections.has(connection)) return;
    this.#failedConnections.add(connection);
    count(purpose === 'setup' ? link.failedConnects : link.broken, receivedAt);
  }

  /** Counts each operation that the generator hands out as a customer. */
  counting(recorder: Pick<Recorder, 'append'>): Pick<Recorder, 'append'> {
    const arrivedAt = new Map<unknown, number>();
    return {
      append: (entry) => {
        const operation = recorder.append(entry);
        const { type, process, time } = operation;
        if (type === 'invoke') {
          arrivedAt.set(process, time);
          count(this.#customers.arrived, time);
        } else {
          if (isServed(operation)) count(this.#customers.served, arrivedAt.get(process) ?? time);
          arrivedAt.delete(process);
        }
        return operation;
      },
    };
  }

  #linkOf(record: TrafficRecord): Counted {
    const edge = { from: this.roleOf(record.from), to: this.roleOf(record.to) };
    const link = this.#links.get(linkNameOf({ edge })) ?? this.#newLink(edge);
    this.#links.set(linkNameOf({ edge }), link);
    this.#byEdge.set(record.edge, link);
    return link;
  }

  #newLink({ from, to }: EdgeName): Counted {
    const isWebhook = from !== clients && ![...this.#roles.values()].includes(from);
    return { from, to, requests: [], failed: [], failedConnects: [], broken: [], ...(isWebhook && { isWebhook }) };
  }
}
