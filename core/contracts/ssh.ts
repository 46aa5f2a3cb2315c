/** The hosts of the driver `ssh` and how to reach them. The configuration stores this, and the driver reads it. */
import { z } from 'zod';

const standardPort = 22;

export const portSchema = z.int().min(1).max(65_535);

/** The Zod schema of an `SshHost`. */
export const sshHostSchema = z
  .strictObject({
    host: z.string().min(1),
    /** Absent: the user who runs the harness. */
    user: z.string().min(1).exactOptional(),
    port: portSchema,
  })
  .readonly();

/** The Zod schema of an `SshConfig`. */
export const sshSchema = z
  .strictObject({
    hosts: z.array(sshHostSchema).min(1).readonly(),
    /** File with the private key. Absent: the keys of the SSH agent and the default keys in `~/.ssh`. */
    key: z.string().min(1).exactOptional(),
    /** File with the keys of known hosts. Absent: the files that ssh itself reads. */
    knownHosts: z.string().min(1).exactOptional(),
    /** Accepts any host key without checking it. */
    trustAnyHost: z.boolean(),
    /** How requests between nodes travel: through the SSH connection, or directly between the machines. */
    network: z.enum(['tunnel', 'direct']),
    /** The Node.js executable on the hosts. */
    node: z.string().min(1),
  })
  .readonly();

/** One entry of `--nodes`. */
export type SshHost = z.infer<typeof sshHostSchema>;
/** The hosts of a run, and how the harness logs in to them. */
export type SshConfig = z.infer<typeof sshSchema>;

/** Writes a host in the form that `--nodes` takes. */
export function describeHost({ user, host, port: sshPort }: SshHost): string {
  const address = host.includes(':') ? `[${host}]` : host;
  return `${user === undefined ? '' : `${user}@`}${address}${sshPort === standardPort ? '' : `:${sshPort}`}`;
}
