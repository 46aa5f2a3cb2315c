/**
 * Collects the keys to log in with, from the SSH agent and from files. Passwords are not supported, because a run can't
 * ask for one.
 */

import { homedir } from 'node:os';
import path from 'node:path';
import ssh2, { type AnyAuthMethod } from 'ssh2';
import type { SshConfig } from '../../core/contracts/ssh.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { readUserFile } from '../../core/util/user-file.ts';

const defaultKeyFiles = ['id_ed25519', 'id_ecdsa', 'id_rsa'];

export interface Credentials {
  /** The login methods, in the order in which they are tried. */
  methodsFor(username: string): readonly AnyAuthMethod[];
  /** Names the keys, for the message when the host accepts none of them. */
  readonly tried: string;
}

export function expandHome(file: string): string {
  return path.resolve(file.startsWith('~/') ? path.join(homedir(), file.slice(2)) : file);
}

/** Throws an `InfrastructureError` when there is nothing to log in with. */
export function readCredentials(
  { key }: Pick<SshConfig, 'key'>,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): Credentials {
  const agent = environment['SSH_AUTH_SOCK'];
  const usesAgent = key === undefined && agent !== undefined && agent !== '';
  const files =
    key === undefined ? defaultKeyFiles.map((name) => path.join(homedir(), '.ssh', name)) : [expandHome(key)];
  const keys = files.flatMap((file) => {
    const read = readKey(file);
    if (read.ok) return [{ file, text: read.text }];
    if (key !== undefined)
      throw new InfrastructureError('deploy', `the key ${file} can't be used: ${read.reason}`, adviceForKey);
    return [];
  });
  if (!usesAgent && keys.length === 0) {
    throw new InfrastructureError(
      'deploy',
      `there is no key to log in to the hosts: no SSH agent runs, and none of these files can be used: ${files.join(', ')}`,
      adviceForKey,
    );
  }
  return {
    methodsFor: (username) => [
      ...(usesAgent ? [{ type: 'agent', username, agent } as const] : []),
      ...keys.map(({ text }) => ({ type: 'publickey', username, key: text }) as const),
    ],
    tried: [...(usesAgent ? ['the keys of the SSH agent'] : []), ...keys.map(({ file }) => file)].join(', '),
  };
}

const adviceForKey =
  'use --ssh-key with a file that has no passphrase, or start an SSH agent: eval "$(ssh-agent)" && ssh-add';

function readKey(
  file: string,
): { readonly ok: true; readonly text: string } | { readonly ok: false; readonly reason: string } {
  let text: string;
  try {
    text = readUserFile(file, 'credentials');
  } catch (error) {
    return { ok: false, reason: messageOf(error) };
  }
  const parsed = ssh2.utils.parseKey(text);
  return parsed instanceof Error ? { ok: false, reason: parsed.message } : { ok: true, text };
}
