/**
 * Gives each node a disk of its own: ext4 in a file, mounted over the node's data directory. It works for any program,
 * but only as root.
 *
 * Only the harness and its nodes see the mounts, because they are in a namespace of their own. The file has no name. So
 * the system removes both with the last process that uses them, also when the harness is killed.
 */
import {
  chownSync,
  closeSync,
  existsSync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  rmdirSync,
  unlinkSync,
  writeSync,
} from 'node:fs';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { NodeDisks, PowerLoss } from '../../core/contracts/driver.ts';
import type { Obstacle } from '../networks/enter.ts';
import { runTool } from '../networks/tools.ts';
import type { User } from '../ordinary-user.ts';
import { slowDown } from './disk-speed.ts';
import { fillDisk } from './fill-disk.ts';
import { missingProgram } from './programs.ts';

export interface OwnDisks {
  /** Gives the node its disk, before it starts for the first time. What the directory contained is hidden. */
  install(node: string, directory: string, user: User | undefined): Promise<void>;
  /** Makes sure that the disk keeps what it contains now. */
  sync(node: string): Promise<void>;
  /** From now on, nothing more reaches the disk. */
  cutPower(node: string): Promise<void>;
  /** Is called after `cutPower`, once the node's processes are gone. The node can then be started again. */
  returnPower(node: string): Promise<PowerLoss>;
  readonly fill: NodeDisks['fill'];
  readonly slowDown: NodeDisks['slowDown'];
  /** Returns what it could not remove. */
  close(): Promise<readonly string[]>;
}

interface Disk {
  /** Where the whole disk is mounted. The node sees only the folder `data` of it. */
  readonly root: string;
  readonly directory: string;
  /** The loop device, held open so that it stays while nothing is mounted. */
  readonly device: string;
  readonly held: number;
}

/** The file takes up only as much room as is used. */
const sizeBytes = 4 * 1024 ** 3;
const options = [
  // By itself, the system writes to the disk as rarely as possible. What a program doesn't sync is then lost more
  // often.
  'commit=300',
  // Otherwise the system keeps preparing the empty disk in the background.
  'noinit_itable',
].join(',');
const advice = 'run as root outside of a container, or in one that may mount loop devices (--privileged)';

/**
 * Nothing of ext4 is flushed, not even its journal. The numbers are EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH.
 * Node.js has no `ioctl`.
 */
const shutDown =
  'open(my $disk, "<", $ARGV[0]) or die $!; my $how = pack("I", 2); ioctl($disk, 0x8004587D, $how) or die $!';

const programs = { perl: 'perl', 'mkfs.ext4': 'e2fsprogs', mount: 'util-linux', findmnt: 'util-linux' };

export function obstacleToOwnDisks(): Obstacle | undefined {
  if (process.getuid?.() !== 0)
    return {
      reason: 'only root can give nodes disks of their own',
      advice: 'run the harness as root, for example with sudo',
    };
  return missingProgram(programs);
}

export function ownDisks(runDirectory: string): OwnDisks {
  const disks = new Map<string, Disk>();
  const run = (...argv: readonly string[]): Promise<string> => runTool(argv, '', advice);
  const find = (node: string): Disk => {
    const disk = disks.get(node);
    if (disk === undefined) throw new Error(`${node} has no disk of its own`);
    return disk;
  };
  const showToNode = ({ root, directory }: Pick<Disk, 'root' | 'directory'>): Promise<unknown> =>
    run('mount', '--bind', path.join(root, 'data'), directory);
  const unmount = async ({ root, directory }: Disk): Promise<void> => {
    await unmountSoon(directory);
    await unmountSoon(root);
  };

  return {
    async install(node, directory, user) {
      const root = path.join(runDirectory, 'disks', node);
      mkdirSync(root, { recursive: true });
      const image = createNameless(path.join(runDirectory, 'disks', `${node}.ext4`));
      try {
        const file = `/proc/${process.pid}/fd/${image}`;
        await run('mkfs.ext4', '-q', '-F', '-m', '0', '-i', '65536', file, `${sizeBytes / 1024}k`);
        await run('mount', '-o', `loop,${options}`, file, root);
      } finally {
        closeSync(image);
      }
      const device = (await run('findmnt', '--noheadings', '--output', 'SOURCE', '--mountpoint', root)).trim();
      disks.set(node, { root, directory, device, held: openSync(device, 'r') });
      const data = path.join(root, 'data');
      mkdirSync(data);
      if (user !== undefined) chownSync(data, user.uid, user.gid);
      write(path.join(root, 'synced'), true);
      await showToNode({ root, directory });
      await run('sync', '--file-system', root);
    },
    sync: async (node) => void (await run('sync', '--file-system', find(node).root)),
    async cutPower(node) {
      const { root } = find(node);
      write(path.join(root, 'unsynced'), false);
      await run('perl', '-e', shutDown, root);
    },
    async returnPower(node) {
      const disk = find(node);
      await unmount(disk);
      await run('mount', '-o', options, disk.device, disk.root);
      await showToNode(disk);
      return {
        keptSynced: existsSync(path.join(disk.root, 'synced')),
        lostUnsynced: !existsSync(path.join(disk.root, 'unsynced')),
      };
    },
    fill: (node) => fillDisk(find(node).root, path.join(runDirectory, 'logs', `${node}.log`)),
    async slowDown(node, writesPerSecond) {
      const { root, device } = find(node);
      const speedUp = await slowDown(device, writesPerSecond);
      return { syncMs: () => timeSync(path.join(root, 'trial')), speedUp };
    },
    async close() {
      const left: string[] = [];
      for (const [node, disk] of disks) {
        try {
          await unmount(disk);
          rmdirSync(disk.root);
        } catch (error) {
          left.push(`the disk of ${node}: ${String(error)}`);
        }
        closeSync(disk.held);
      }
      if (disks.size > 0 && left.length === 0) rmdirSync(path.join(runDirectory, 'disks'));
      disks.clear();
      return left;
    },
  };
}

/** Returns a file descriptor. Nothing has to delete the file later. */
function createNameless(file: string): number {
  const descriptor = openSync(file, 'wx+');
  unlinkSync(file);
  ftruncateSync(descriptor, sizeBytes);
  return descriptor;
}

function write(file: string, synced: boolean): void {
  const descriptor = openSync(file, 'w');
  writeSync(descriptor, 'written by the harness\n');
  if (synced) fsyncSync(descriptor);
  closeSync(descriptor);
}

async function timeSync(file: string): Promise<number> {
  const trial = await open(file, 'w');
  try {
    const beganAt = performance.now();
    await trial.write('written by the harness\n');
    await trial.datasync();
    return performance.now() - beganAt;
  } finally {
    await trial.close();
  }
}

const unmountWithinMs = 5_000;

/** A process that was killed can hold its files for a moment longer. */
async function unmountSoon(directory: string): Promise<void> {
  const deadline = performance.now() + unmountWithinMs;
  for (;;) {
    try {
      await runTool(['umount', directory], '', 'look for processes that still use this directory');
      return;
    } catch (error) {
      if (!String(error).includes('busy') || performance.now() >= deadline) throw error;
      await delay(50);
    }
  }
}
