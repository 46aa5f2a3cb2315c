/**
 * Reaches into the networks of containers from outside. Their images need no programs for it, but the harness must be
 * root on the machine of the engine.
 */
import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import type Docker from 'dockerode';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import type { Obstacle } from '../networks/enter.ts';
import type { Engine } from './engine.ts';

/** Why this is impossible; `undefined` if it is possible as far as the engine and this user tell. */
export function obstacleToReaching({ kernel }: Pick<Engine, 'kernel'>): Obstacle | undefined {
  if (process.platform !== 'linux' || kernel !== release()) {
    return {
      reason: "the containers run in a virtual machine, whose networks the harness can't enter",
      advice: 'run the harness on Linux, beside the engine',
    };
  }
  if (process.getuid?.() === 0) return undefined;
  return {
    reason: 'only root may enter the network of a container',
    advice: 'run the harness as root, for example with sudo',
  };
}

/** Resolves with the id of the container's first process on this machine. */
export async function processOf(container: Docker.Container, node: string): Promise<number> {
  const { Id, State } = await container.inspect();
  if (isIn(State.Pid, Id)) return State.Pid;
  throw new InfrastructureError(
    'deploy',
    `the harness can't enter the network of ${node}: it sees other processes than the engine, so it seems to run in a container itself`,
    'run the harness on the machine of the engine, outside of containers',
  );
}

/** Elsewhere, another process can have this id. Control groups have the names of their containers. */
function isIn(pid: number, container: string): boolean {
  try {
    return readFileSync(`/proc/${pid}/cgroup`, 'utf8').includes(container);
  } catch {
    return false;
  }
}
