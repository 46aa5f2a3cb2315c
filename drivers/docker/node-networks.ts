/**
 * Cuts links by dropping packets in the networks of the nodes. This class remembers all cuts, and applies them again
 * when a node was resumed or restarted: no script can run in a paused node, and a restart deletes a node's packet
 * filters and may change its address.
 */
import type { EdgeCut, NetworkCut, NodeNetwork } from '../../core/contracts/driver.ts';
import { countScript, type FilterRule, filterScript } from './packet-filter.ts';

export interface NodeNetworksOptions {
  /** The rules that this node needs so that the links are cut. The result may change when a node was restarted. */
  readonly rulesOf: (node: string, edges: readonly EdgeCut[]) => readonly FilterRule[];
  /** Runs a script as root inside a node. Resolves with `undefined` if the node is paused or doesn't run. */
  readonly run: (node: string, script: string) => Promise<string | undefined>;
}

const noFilters = filterScript(new Map());
const unknownFilters = '';

export class NodeNetworks implements NodeNetwork {
  readonly #options: NodeNetworksOptions;
  readonly #cuts = new Map<string, readonly EdgeCut[]>();
  /** The script that was last run in each node. A node that is missing here has never been changed. */
  readonly #filters = new Map<string, string>();
  #cutCount = 0;

  constructor(options: NodeNetworksOptions) {
    this.#options = options;
  }

  async cut(edges: readonly EdgeCut[]): Promise<NetworkCut> {
    this.#cutCount += 1;
    const id = String(this.#cutCount);
    this.#cuts.set(id, edges);
    const heal = async (): Promise<void> => {
      this.#cuts.delete(id);
      await this.#apply();
    };
    try {
      await this.#apply();
    } catch (error) {
      // Some nodes may have the new rules already, so these are removed again.
      await heal();
      throw error;
    }
    return {
      heal,
      droppedPackets: async () => {
        const counts = await Promise.all(
          nodesOf(edges).map(async (node) => {
            const rules = this.#options.rulesOf(node, edges);
            return rules.length === 0 ? undefined : this.#options.run(node, countScript(id, rules));
          }),
        );
        return counts.reduce<number>((sum, count) => sum + Number(count ?? 0), 0);
      },
    };
  }

  /** Must be called after a node was resumed or restarted. */
  async refresh(node: string): Promise<void> {
    if (this.#filters.has(node)) this.#filters.set(node, unknownFilters);
    await this.#apply();
  }

  /** Runs a script in each node whose filters are not as they should be. Tries all nodes before it rejects. */
  async #apply(): Promise<void> {
    const nodes = new Set([...this.#filters.keys(), ...[...this.#cuts.values()].flatMap(nodesOf)]);
    const results = await Promise.allSettled(
      [...nodes].map(async (node) => {
        const script = filterScript(this.#rulesByCut(node));
        if (script === (this.#filters.get(node) ?? noFilters)) return;
        // Noted before it has run: scripts in a node run in their order, so a later call must compare with this one.
        this.#filters.set(node, script);
        let printed: string | undefined;
        try {
          printed = await this.#options.run(node, script);
        } finally {
          if (printed === undefined && this.#filters.get(node) === script) this.#filters.set(node, unknownFilters);
        }
      }),
    );
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  #rulesByCut(node: string): ReadonlyMap<string, readonly FilterRule[]> {
    const all = [...this.#cuts].map(([id, edges]) => [id, this.#options.rulesOf(node, edges)] as const);
    return new Map(all.filter(([, rules]) => rules.length > 0));
  }
}

function nodesOf(edges: readonly EdgeCut[]): readonly string[] {
  return [...new Set(edges.flatMap(({ from, to }) => [from, to]))];
}
