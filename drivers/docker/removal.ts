/** Removes the containers, networks and volumes that have a run's label, and nothing else. */
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { statusOf } from './engine-error.ts';
import { nodeLabel, runLabel } from './labels.ts';

export interface Removal {
  /** What was removed, in words. */
  readonly removed: readonly string[];
  /** What could not be removed, and why. */
  readonly left: readonly string[];
}

/** Removes containers first, because a network or volume can't be removed while a container uses it. */
export async function removeRun(docker: Docker, runId: string): Promise<Removal> {
  const removed: string[] = [];
  const left: string[] = [];
  const remove = async (thing: string, work: () => Promise<unknown>): Promise<void> => {
    try {
      await work();
      removed.push(thing);
    } catch (error) {
      if (statusOf(error) === 404) return;
      left.push(`${thing}: ${error instanceof Error ? error.message : String(error)}`);
    }
  };
  const filters = { label: [`${runLabel}=${runId}`] };
  const containers = await docker.listContainers({ all: true, filters });
  await Promise.all(
    containers.map(({ Id, Names, Labels }) =>
      remove(
        `container ${Names[0]?.slice(1) ?? Id}${Labels[nodeLabel] === undefined ? '' : ` (${Labels[nodeLabel]})`}`,
        () => docker.getContainer(Id).remove({ force: true, v: true }),
      ),
    ),
  );
  const networks = await docker.listNetworks({ filters });
  await Promise.all(networks.map(({ Id, Name }) => remove(`network ${Name}`, () => docker.getNetwork(Id).remove())));
  const { Volumes } = await docker.listVolumes({ filters });
  const volumes = new Set([...(Volumes ?? []).map(({ Name }) => Name), ...containers.flatMap(anonymousVolumesOf)]);
  await Promise.all([...volumes].map((name) => remove(`volume ${name}`, () => docker.getVolume(name).remove())));
  return { removed, left };
}

/**
 * They have no label, and outlive their container if another still mounts them, such as the one that lists their files.
 * The services of a run mount no volume of the user's.
 */
function anonymousVolumesOf({ Labels, Mounts }: Docker.ContainerInfo): readonly string[] {
  if (Labels['com.docker.compose.config-hash'] === undefined) return [];
  return Mounts.flatMap(({ Name = '' }) => (/^[0-9a-f]{64}$/.test(Name) ? Name : []));
}

const passesMax = 10;
const betweenPassesMs = 1000;

/**
 * The same after compose was ended in the middle of its work. The engine still carries out what compose had asked for,
 * so this goes on until it finds nothing more.
 */
export async function removeProject(docker: Docker, runId: string): Promise<Removal> {
  const removed: string[] = [];
  for (let pass = 1; ; pass += 1) {
    await sleep(betweenPassesMs);
    const found = await removeRun(docker, runId);
    removed.push(...found.removed);
    if (found.removed.length + found.left.length === 0 || pass === passesMax) return { removed, left: found.left };
  }
}

const relayEndsSeconds = 20;

/** The same for relays in the networks of the user's containers. They must first remove their rules. */
export async function removeRelays(docker: Docker, runId: string): Promise<Removal> {
  const filters = { label: [`${runLabel}=${runId}`] };
  await Promise.allSettled(
    (await docker.listContainers({ filters })).map(async ({ Id }) => {
      const container = docker.getContainer(Id);
      await container.wait({ condition: 'removed', abortSignal: AbortSignal.timeout(relayEndsSeconds * 1000) });
    }),
  );
  return removeRun(docker, runId);
}
