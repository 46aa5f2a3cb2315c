/**
 * Removes what a run has left on its hosts: its directory, and nodes that still run. The run's journal names the hosts.
 */
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { describeHost, sshHostSchema } from '../../core/contracts/ssh.ts';
import type { RecoveredElsewhere } from '../driver-kind.ts';
import { recoverySchema } from './agent/protocol.ts';
import { quoted, runProgram } from './command.ts';
import { type Access, connect, readAccess } from './connection.ts';
import { type LocalFile, prepareHost, readLocalFile } from './host-files.ts';

/** The journal entry of a host. It has the path of the SSH key, but no secret. */
export const journaledHostSchema = z.object({
  host: sshHostSchema,
  runName: z.string().regex(/^run-[\w-]+$/),
  node: z.string(),
  key: z.string().exactOptional(),
  knownHosts: z.string().exactOptional(),
  trustAnyHost: z.boolean(),
});

export type JournaledHost = z.infer<typeof journaledHostSchema>;

/** Reads the agent's bundle. It is always in `dist/`, even if this code runs from source. */
export function readAgentFile(): LocalFile {
  const here = path.dirname(fileURLToPath(import.meta.url));
  const inDist = here.includes(`${path.sep}dist${path.sep}`) ? here : path.resolve(here, '../../dist/drivers/ssh');
  return readLocalFile(path.join(inDist, 'agent.cjs'));
}

const cleanUpWithinMs = 60_000;

/**
 * Ends the run's processes on a host and removes its directory. Resolves with how many it ended. Throws if one can't be
 * ended.
 */
export async function cleanUpHost({ host, runName, node }: JournaledHost, access: Access): Promise<number> {
  const connection = await connect(host, access);
  const { client } = connection;
  client.on('error', () => undefined);
  try {
    const agentFile = readAgentFile();
    const files = await prepareHost({ client, hostName: describeHost(host), node, runName, files: [agentFile] });
    const words = [files.nodeExecutable, files.pathOf(agentFile.file), 'undo', files.runDirectory];
    const { succeeded, code, stdout, stderr } = await runProgram(client, words.map(quoted).join(' '), cleanUpWithinMs);
    if (!succeeded) throw new Error(stderr === '' ? `the agent ended with ${code}` : stderr);
    const { ended, left } = recoverySchema.parse(JSON.parse(stdout));
    if (left.length > 0) throw new Error(`${left.join(', ')} can't be ended`);
    return ended;
  } finally {
    await connection.close();
  }
}

/**
 * Cleans up all hosts of a run, for `harness recover`. If one host can't be reached, the others are still cleaned up.
 */
export async function recoverHosts(made: readonly unknown[]): Promise<RecoveredElsewhere> {
  const results = await Promise.all(
    made.map(async (thing) => {
      const one = journaledHostSchema.safeParse(thing);
      if (!one.success)
        return { removed: [], left: [`something on a host that the journal describes as ${JSON.stringify(thing)}`] };
      const name = describeHost(one.data.host);
      try {
        const ended = await cleanUpHost(one.data, readAccess(one.data));
        return {
          removed: [
            `what the run had on ${name} (${ended === 0 ? 'no process was left' : `${ended} processes ended`})`,
          ],
          left: [],
        };
      } catch (error) {
        return {
          removed: [],
          left: [`what the run has on ${name}: ${error instanceof Error ? error.message : String(error)}`],
        };
      }
    }),
  );
  return { removed: results.flatMap(({ removed }) => removed), left: results.flatMap(({ left }) => left) };
}
