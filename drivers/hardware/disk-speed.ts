/**
 * Limits how many writes a second reach one disk, by the control group of the harness, which its nodes share. The limit
 * concerns only the disk of one node.
 *
 * A process of its own sets the limit, and lifts it once the harness closes its input or ends. So no limit outlives the
 * harness.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { createInterface } from 'node:readline';
import type { Obstacle } from '../networks/enter.ts';

interface Control {
  readonly file: string;
  readonly limited: (device: string, writesPerSecond: number) => string;
  readonly free: (device: string) => string;
}

const groups = '/sys/fs/cgroup';

/** `groupsOf`: the content of `/proc/self/cgroup`. In version 1 each kind of limit has a tree of groups of its own. */
export function controlFor(groupsOf: string): Control {
  const first = /^\d+:(?:[^:]*,)?blkio(?:,[^:]*)?:(.*)$/m.exec(groupsOf)?.[1];
  if (first !== undefined) {
    return {
      file: path.join(groups, 'blkio', first, 'blkio.throttle.write_iops_device'),
      limited: (device, writesPerSecond) => `${device} ${writesPerSecond}`,
      free: (device) => `${device} 0`,
    };
  }
  return {
    file: path.join(groups, /^0::(.*)$/m.exec(groupsOf)?.[1] ?? '', 'io.max'),
    limited: (device, writesPerSecond) => `${device} wiops=${writesPerSecond}`,
    free: (device) => `${device} wiops=max`,
  };
}

const ownControl = (): Control => controlFor(readFileSync('/proc/self/cgroup', 'utf8'));

export function obstacleToSlowDisks(): Obstacle | undefined {
  const { file } = ownControl();
  try {
    accessSync(file, constants.W_OK);
    return undefined;
  } catch {
    return {
      reason: `the system lets the harness limit no disk: it can't write to ${file}`,
      advice:
        'start the harness in a control group that has the controller `io`, for example with systemd-run --scope -p IOWeight=100',
    };
  }
}

const limitScript = `trap '' INT TERM HUP
  echo "$2" > "$1" && echo ready && cat > /dev/null
  echo "$3" > "$1"`;

/** Resolves with a function that lifts the limit. */
export async function slowDown(device: string, writesPerSecond: number): Promise<() => Promise<void>> {
  const { file, limited, free } = ownControl();
  const { rdev } = statSync(device);
  // The numbers of a loop device are small, so they are in the lowest bits.
  const number = `${(rdev >> 8) & 0xfff}:${rdev & 0xff}`;
  const child = spawn('sh', ['-c', limitScript, 'sh', file, limited(number, writesPerSecond), free(number)], {
    stdio: ['pipe', 'pipe', 'pipe'],
    detached: true,
  });
  let complaint = '';
  child.stderr.on('data', (text: Buffer) => {
    complaint += text.toString();
  });
  const ended = once(child, 'close');
  const isReady = await Promise.race([
    once(createInterface(child.stdout), 'line').then(() => true),
    ended.then(() => false),
  ]);
  if (!isReady) throw new Error(`the disk could not be slowed down: ${complaint.trim()}`);
  return async () => {
    child.stdin.end();
    await ended;
  };
}
