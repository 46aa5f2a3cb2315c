/**
 * Gives each node a wall clock that faults can set. It works for programs that ask the C library for the time, which
 * then asks `libfaketime` first. Programs in Go ask the system itself, so their clocks stay right.
 */
import { existsSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import type { Obstacle } from '../networks/enter.ts';

export interface OwnClocks {
  /** The command with which a program starts that has the node's clock. */
  commandWith(node: string, argv: readonly string[]): readonly string[];
  /** How far the node's clock is ahead of the machine's from now on. The node notices within a second. */
  set(node: string, offsetMs: number): void;
}

const libraryName = 'faketime/libfaketimeMT.so.1';

/** Debian has a folder of libraries for each kind of CPU, others have one for all. */
function findLibrary(): string | undefined {
  const folders = ['/usr/lib64', '/usr/lib', ...readdirSync('/usr/lib').map((name) => `/usr/lib/${name}`)];
  return folders.map((folder) => path.join(folder, libraryName)).find((file) => existsSync(file));
}

export function obstacleToOwnClocks(): Obstacle | undefined {
  if (findLibrary() !== undefined) return undefined;
  return { reason: 'there is no libfaketime', advice: 'install it; its package in Debian is faketime' };
}

export function ownClocks(runDirectory: string): OwnClocks {
  const library = findLibrary() ?? '';
  const directory = path.resolve(runDirectory, 'clocks');
  const fileOf = (node: string): string => path.join(directory, node);
  const set = (node: string, offsetMs: number): void => {
    const next = `${fileOf(node)}.next`;
    writeFileSync(next, `${offsetMs < 0 ? '-' : '+'}${Math.abs(offsetMs) / 1000}\n`);
    // A node must not read half of it.
    renameSync(next, fileOf(node));
  };
  return {
    set,
    commandWith(node, argv) {
      mkdirSync(directory, { recursive: true });
      if (!existsSync(fileOf(node))) set(node, 0);
      const settings = {
        LD_PRELOAD: library,
        FAKETIME_TIMESTAMP_FILE: fileOf(node),
        FAKETIME_CACHE_DURATION: '1',
        // Time-outs go by this clock, which a wrong date doesn't change.
        FAKETIME_DONT_FAKE_MONOTONIC: '1',
        // Times of files stay as they are.
        NO_FAKE_STAT: '1',
      };
      return ['env', ...Object.entries(settings).map(([name, value]) => `${name}=${value}`), ...argv];
    },
  };
}
