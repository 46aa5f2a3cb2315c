/**
 * Keeps track of what must be done to the user's containers to undo the faults of a run. Each remedy is in the journal
 * before its fault happens, so that `harness recover` can apply it if the harness is killed. For each container, the
 * last entry in the journal counts.
 */
import type Docker from 'dockerode';
import { z } from 'zod';
import type { Journal } from '../../journal.ts';
import { statusOf } from '../engine-error.ts';
import { runScript } from '../exec.ts';
import { filterScript, removedChains } from '../packet-filter.ts';
import { removeRedirects } from './redirector.ts';

// Journals of earlier runs contain these names. `stop-steering` removes the NAT redirects.
const remedies = ['start', 'resume', 'open-network', 'stop-steering'] as const;

/**
 * How to undo a fault: start the container, resume it, or remove the harness's packet filters or NAT redirects from its
 * network.
 */
export type Remedy = (typeof remedies)[number];

export const remediesSchema = z.strictObject({
  engine: z.string(),
  container: z.string(),
  node: z.string(),
  remedies: z.array(z.enum(remedies)).readonly(),
});

export type ContainerRemedies = z.infer<typeof remediesSchema>;

export class PendingRemedies {
  readonly #journal: Journal;
  readonly #byNode = new Map<string, ContainerRemedies>();

  constructor(journal: Journal) {
    this.#journal = journal;
  }

  /** Adds a container that needs no remedy yet. */
  addContainer(container: Pick<ContainerRemedies, 'engine' | 'container' | 'node'>): void {
    this.#byNode.set(container.node, { ...container, remedies: [] });
  }

  needs(node: string, remedy: Remedy): boolean {
    return this.#byNode.get(node)?.remedies.includes(remedy) === true;
  }

  /** Must be called before the fault that the remedy undoes. */
  add(node: string, remedy: Remedy): void {
    if (!this.needs(node, remedy)) this.#change(node, (before) => [...before, remedy]);
  }

  /** Must be called after the fault was undone. */
  remove(node: string, ...undone: readonly Remedy[]): void {
    if (undone.some((remedy) => this.needs(node, remedy)))
      this.#change(node, (before) => before.filter((one) => !undone.includes(one)));
  }

  get all(): readonly ContainerRemedies[] {
    return [...this.#byNode.values()].filter((pending) => pending.remedies.length > 0);
  }

  #change(node: string, change: (before: readonly Remedy[]) => readonly Remedy[]): void {
    const before = this.#byNode.get(node);
    if (before === undefined) throw new Error(`no container was added for ${node}`);
    const after = { ...before, remedies: change(before.remedies) };
    this.#byNode.set(node, after);
    this.#journal.append({ entry: 'made', driver: 'docker', thing: after });
  }
}

/** Returns the remedies that are still needed, given all entries of a journal in their order. */
export function stillNeeded(entries: readonly ContainerRemedies[]): readonly ContainerRemedies[] {
  return [...new Map(entries.map((one) => [one.container, one])).values()].filter(
    (pending) => pending.remedies.length > 0,
  );
}

/**
 * Applies the remedies that are still necessary: the user may have started or resumed the container already. Returns in
 * words what it did.
 */
export async function applyRemedies(docker: Docker, pending: ContainerRemedies): Promise<readonly string[]> {
  const { node } = pending;
  const container = docker.getContainer(pending.container);
  const needs = (remedy: Remedy): boolean => pending.remedies.includes(remedy);
  const before = await stateOf(container);
  if (before === undefined) return [];
  if (!before.Running) {
    // A container that starts gets a new network without packet filters, so no other remedy is needed.
    if (!needs('start')) return [];
    await container.start();
    return [`started ${node} again`];
  }
  const done: string[] = [];
  if (before.Paused && needs('resume')) {
    await container.unpause();
    done.push(`resumed ${node}`);
  }
  if (needs('open-network') && removedChains(await runScript(container, filterScript(new Map()))).length > 0)
    done.push(`removed the packet filters in ${node}`);
  if (needs('stop-steering')) {
    await removeRedirects(container, node);
    done.push(`let ${node} reach the other nodes directly again`);
  }
  return done;
}

async function stateOf(container: Docker.Container): Promise<Docker.ContainerInspectInfo['State'] | undefined> {
  try {
    return (await container.inspect()).State;
  } catch (error) {
    if (statusOf(error) === 404) return undefined;
    throw error;
  }
}
