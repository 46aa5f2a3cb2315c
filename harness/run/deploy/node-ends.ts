/** Notices nodes that end by themselves, and adds a remark for each with its last output. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import path from 'node:path';
import type { Run } from '../run.ts';

export interface NodeEnds {
  /** The exit code or signal of a node that ended by itself; otherwise `undefined`. */
  of(node: string): string | undefined;
  /** This node is about to leave the system. If it then ends by itself, that is expected. */
  mayEnd(node: string): void;
  stop(): void;
}

export function watchNodeEnds({ driver, remarks, directory }: Run): NodeEnds {
  const ends = new Map<string, string>();
  const leaving = new Set<string>();
  const stop = driver.onExit((node, { exit, expected }) => {
    if (leaving.delete(node) || expected) return;
    ends.set(node, exit);
    remarks.add({
      text: `${node} ended by itself (${exit})`,
      preventsValid: true,
      logLines: lastLogLines(directory, node),
    });
  });
  return { of: (node) => ends.get(node), mayEnd: (node) => void leaving.add(node), stop };
}

const tailBytes = 4096;
const tailLines = 5;

/** Empty when the node has no log, or an empty one. */
export function lastLogLines(
  runDirectory: string,
  node: string,
): readonly { readonly node: string; readonly line: string }[] {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(path.join(runDirectory, 'logs', `${node}.log`), 'r');
    const { size } = fstatSync(descriptor);
    const bytes = Buffer.alloc(Math.min(size, tailBytes));
    readSync(descriptor, bytes, 0, bytes.length, size - bytes.length);
    const lines = bytes.toString('utf8').split('\n');
    // The tail may begin in the middle of a line.
    if (size > tailBytes) lines.shift();
    return lines
      .filter((line) => line !== '')
      .slice(-tailLines)
      .map((line) => ({ node, line }));
  } catch {
    return [];
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}
