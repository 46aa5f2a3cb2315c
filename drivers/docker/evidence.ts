/** Copies a node's log and its data directory from its container into the run directory. */
import { createWriteStream, mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import type Docker from 'dockerode';
import { dataDirectory } from './container.ts';

const frameHeaderBytes = 8;

/**
 * Writes `logs/<node>.log`: everything the node has printed since `sinceSeconds` (Unix time), across restarts.
 * `containers`: those in which it ran, in their order.
 */
export async function collectLog(
  containers: readonly Docker.Container[],
  node: string,
  runDirectory: string,
  sinceSeconds = 0,
): Promise<void> {
  const outputs = await Promise.all(containers.map((container) => readLog(container, sinceSeconds)));
  const directory = path.join(runDirectory, 'logs');
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, `${node}.log`), Buffer.concat(outputs));
}

export async function readLog(container: Docker.Container, sinceSeconds = 0): Promise<Buffer> {
  const output: unknown = await container.logs({ stdout: true, stderr: true, follow: false, since: sinceSeconds });
  // The library parses a log that is valid JSON, as one line from a terminal can be.
  if (!Buffer.isBuffer(output)) return Buffer.from(JSON.stringify(output));
  return isFramed(output) ? unframe(output) : output;
}

/** Writes `data/<node>.tar`. */
export async function collectData(container: Docker.Container, node: string, runDirectory: string): Promise<void> {
  const directory = path.join(runDirectory, 'data');
  mkdirSync(directory, { recursive: true });
  await pipeline(
    await container.getArchive({ path: dataDirectory }),
    createWriteStream(path.join(directory, `${node}.tar`)),
  );
}

/** Does the output consist of frames? It does, unless the container has a terminal. */
function isFramed(output: Buffer): boolean {
  return output.subarray(1, 4).equals(Buffer.alloc(3));
}

/**
 * Removes the frame headers. Each has eight bytes: the stream's number, three zeros, the length of the text (Engine
 * API, "attach").
 */
export function unframe(framed: Buffer): Buffer {
  const pieces: Buffer[] = [];
  for (let at = 0; at + frameHeaderBytes <= framed.length;) {
    const from = at + frameHeaderBytes;
    const length = framed.readUInt32BE(at + 4);
    pieces.push(framed.subarray(from, from + length));
    at = from + length;
  }
  return Buffer.concat(pieces);
}
