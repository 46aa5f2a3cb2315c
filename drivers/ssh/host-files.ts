/**
 * Creates the run's directory on a host, and copies files there. The files stay for later runs, named by a hash of
 * their content.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import type { Client } from 'ssh2';
import { z } from 'zod';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { isNodeTooOld, oldestNode } from '../../core/util/node-version.ts';
import { nodeScript, runProgram } from './command.ts';

export interface LocalFile {
  readonly file: string;
  readonly sha256: string;
  readonly content: Buffer;
}

export interface HostFiles {
  /** The run's own directory on the host. Other users can't read it. */
  readonly runDirectory: string;
  /** Translates the path of a file on this machine to its path on the host. */
  pathOf(file: string): string;
  readonly nodeExecutable: string;
  readonly nodeVersion: string;
  /** How far the host's clock is ahead of ours. It may be wrong by half of `roundTripMs`. */
  readonly clockOffsetMs: number;
  readonly roundTripMs: number;
  /** How many files had to be copied, because the host didn't have them. */
  readonly uploaded: number;
}

const scriptTimeoutMs = 20_000;
const uploadTimeoutMs = 120_000;

/** Files go below the home directory. The system's temporary directory may be in memory, or be emptied during a run. */
const checkScript = `
const fs = require('fs'), os = require('os'), path = require('path'), { createHash } = require('crypto');
const [run, ...wanted] = process.argv.slice(1);
const cache = path.join(os.homedir(), '.cache', 'seamproof');
fs.mkdirSync(cache, { recursive: true, mode: 0o700 });
const runDirectory = path.join(cache, run);
fs.mkdirSync(runDirectory, { recursive: true, mode: 0o700 });
const has = (name) => {
  try { return createHash('sha256').update(fs.readFileSync(path.join(cache, name))).digest('hex') === name.slice(0, 64); }
  catch { return false; }
};
console.log(JSON.stringify({ cache, runDirectory, missing: wanted.filter((name) => !has(name)), node: process.execPath,
  version: process.versions.node, clockMs: Date.now() }));
`;

const checkResultSchema = z.object({
  cache: z.string(),
  runDirectory: z.string(),
  missing: z.array(z.string()),
  node: z.string(),
  version: z.string(),
  clockMs: z.number(),
});

/**
 * Writes the file under a temporary name and renames it when it is complete. So a file with its final name is never
 * incomplete.
 */
const receiveScript = `
const fs = require('fs'), { createHash, randomUUID } = require('crypto');
const [file, sha256] = process.argv.slice(1);
const content = fs.readFileSync(0);
if (createHash('sha256').update(content).digest('hex') !== sha256) throw new Error('the file arrived damaged');
const part = file + '.' + randomUUID();
try { fs.writeFileSync(part, content, { mode: 0o600 }); fs.renameSync(part, file); }
catch (error) { fs.rmSync(part, { force: true }); throw error; }
console.log('received');
`;

export function readLocalFile(file: string): LocalFile {
  const content = readFileSync(file);
  return { file, content, sha256: createHash('sha256').update(content).digest('hex') };
}

/** Throws an `InfrastructureError` when the host can't run nodes. */
export async function prepareHost(options: {
  readonly client: Client;
  /** The host's name in messages. */
  readonly hostName: string;
  readonly node: string;
  /** Name of the run's directory. */
  readonly runName: string;
  readonly files: readonly LocalFile[];
}): Promise<HostFiles> {
  const { client, hostName, node, runName, files } = options;
  const cacheNameOf = ({ file, sha256 }: LocalFile): string => `${sha256}${path.extname(file)}`;
  const askedAt = Date.now();
  const checked = await runProgram(
    client,
    nodeScript(node, checkScript, runName, ...files.map(cacheNameOf)),
    scriptTimeoutMs,
  );
  const roundTripMs = Date.now() - askedAt;
  if (!checked.began) {
    throw new InfrastructureError(
      'deploy',
      `${hostName} does not start Node.js (${node}): ${checked.stderr}`,
      'use --ssh-node with its path on the host: commands over SSH do not see what a login shell adds to PATH',
    );
  }
  if (!checked.succeeded)
    throw new InfrastructureError('deploy', `${hostName} can't be prepared: ${errorLineOf(checked.stderr)}`);
  const found = checkResultSchema.parse(JSON.parse(checked.stdout));
  refuseOldNode(hostName, found.version);
  for (const file of files.filter((one) => found.missing.includes(cacheNameOf(one)))) {
    const script = nodeScript(node, receiveScript, path.posix.join(found.cache, cacheNameOf(file)), file.sha256);
    const sent = await runProgram(client, script, uploadTimeoutMs, file.content);
    if (!sent.succeeded)
      throw new InfrastructureError(
        'deploy',
        `${path.basename(file.file)} can't be copied to ${hostName}: ${errorLineOf(sent.stderr)}`,
      );
  }
  return {
    runDirectory: found.runDirectory,
    nodeExecutable: found.node,
    nodeVersion: found.version,
    clockOffsetMs: Math.round(found.clockMs - (askedAt + roundTripMs / 2)),
    roundTripMs,
    uploaded: found.missing.length,
    pathOf: (wanted) => {
      const file = files.find((one) => one.file === wanted);
      if (file === undefined) throw new Error(`${wanted} is not among the files that were copied to the host`);
      return path.posix.join(found.cache, cacheNameOf(file));
    },
  };
}

function refuseOldNode(hostName: string, version: string): void {
  if (!isNodeTooOld(version)) return;
  throw new InfrastructureError(
    'deploy',
    `${hostName} has Node.js ${version}; nodes need ${oldestNode} or newer`,
    'use --ssh-node with the path of a newer one on the host',
  );
}

/** Finds the line with the error. Node.js prints it as `Error: …` in the middle of a stack trace. */
function errorLineOf(stderr: string): string {
  const lines = stderr.split('\n').filter((line) => line.trim() !== '');
  return lines.find((line) => /^\w*Error\b/.test(line)) ?? lines.at(-1) ?? 'it did not say why';
}
