/**
 * A Kafka group needs some seconds to form, and consumes nothing until then. If that counted as quiet, the first
 * customer's job would be done in the run of a later one.
 */
import type { RequestView } from '../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';

export class FormingGroups {
  /** By node: has it ever been a member? A client backs off between its attempts, so no request may be open. */
  readonly #hasJoined = new Map<string, boolean>();

  /** Returns whether its node has now joined for the first time. */
  add({ protocol, method, from }: TrafficRecord): boolean {
    if (protocol !== 'kafka' || this.#hasJoined.get(from) === true) return false;
    if (method === 'JoinGroup') this.#hasJoined.set(from, false);
    const hasJoined = method === 'SyncGroup' || method === 'Heartbeat';
    if (hasJoined) this.#hasJoined.set(from, true);
    return method === 'SyncGroup';
  }

  /** Describes one. */
  first(inFlight: readonly RequestView[]): string | undefined {
    for (const { protocol, method, edge } of inFlight)
      if (protocol === 'kafka' && method === 'JoinGroup' && !this.#hasJoined.has(edge.from))
        this.#hasJoined.set(edge.from, false);
    for (const [node, hasJoined] of this.#hasJoined) if (!hasJoined) return `${node} is still joining its Kafka group`;
    return undefined;
  }
}
