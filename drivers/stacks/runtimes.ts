/**
 * Tells from `/proc` which process of a node is a JVM or a Go program. It runs in the harness, or in a container that
 * sees only the node's processes.
 */
import { closeSync, openSync, readdirSync, readFileSync, readlinkSync, readSync } from 'node:fs';
import type { Runtime } from '../../core/contracts/stacks.ts';

export interface RuntimeProcess {
  readonly pid: number;
  readonly runtime: Runtime;
}

export const procText = (pid: number, file: string): string => readFileSync(`/proc/${pid}/${file}`, 'latin1');

/** Launchers such as `go run`, Maven and esbuild are of these runtimes too. They have no connection, or start first. */
export function runtimeAmong(pids: readonly number[]): RuntimeProcess | undefined {
  for (const pid of pids.toSorted((a, b) => b - a))
    try {
      const runtime = /\/libjvm\.so$/m.test(procText(pid, 'maps')) ? 'jvm' : isGo(pid) ? 'go' : undefined;
      if (runtime !== undefined && hasTcpSocket(pid)) return { pid, runtime };
    } catch {
      // It has just ended, or the machine has no /proc.
    }
  return undefined;
}

/** Go's linker writes this section into a stripped binary too. The offsets are those of 64-bit ELF, see elf(5). */
function isGo(pid: number): boolean {
  const descriptor = openSync(`/proc/${pid}/exe`, 'r');
  const read = (position: bigint, length: number): Buffer => {
    const bytes = Buffer.alloc(length);
    readSync(descriptor, bytes, 0, length, position);
    return bytes;
  };
  try {
    const header = read(0n, 64);
    if (header.toString('latin1', 0, 6) !== '\x7fELF\x02\x01') return false;
    const ofNames = read(header.readBigUInt64LE(40) + BigInt(header.readUInt16LE(58) * header.readUInt16LE(62)), 64);
    return read(ofNames.readBigUInt64LE(24), Math.min(ofNames.readUInt32LE(32), 65_536)).includes('.go.buildinfo\0');
  } finally {
    closeSync(descriptor);
  }
}

function hasTcpSocket(pid: number): boolean {
  const tables = readdirSync(`/proc/${pid}/net`).filter((name) => /^tcp6?$/.test(name));
  const rows = tables.flatMap((name) => procText(pid, `net/${name}`).split('\n'));
  const sockets = new Set(rows.map((row) => `socket:[${row.trim().split(/\s+/)[9]}]`));
  return readdirSync(`/proc/${pid}/fd`).some((descriptor) => {
    try {
      return sockets.has(readlinkSync(`/proc/${pid}/fd/${descriptor}`));
    } catch {
      return false;
    }
  });
}
