/**
 * Root starts the nodes of some targets as an ordinary user, because databases refuse to run as root. CI systems often
 * run everything as root.
 */

import { readFileSync } from 'node:fs';

export interface User {
  readonly uid: number;
  readonly gid: number;
}

/** The id of the user `nobody` on Linux. */
const nobody = 65_534;

/**
 * The user who called `sudo`; without `sudo`, the user `nobody`. `undefined` when the harness itself is an ordinary
 * user, who then runs the nodes too.
 */
export function ordinaryUser(
  environment: Readonly<Record<string, string | undefined>> = process.env,
): User | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const idOf = (name: string): number => Number(environment[name] ?? nobody) || nobody;
  return { uid: idOf('SUDO_UID'), gid: idOf('SUDO_GID') };
}

/**
 * Starts the command that follows as this user. It may still read what root may, because root's directories are often
 * closed to others.
 */
export function becoming({ uid, gid }: User): readonly string[] {
  const capabilities = '-all,+dac_read_search';
  // Programs that ask `access` before they open a file, as Redis does, would lose that right for the question alone.
  const always = maySetSecurityBits() ? ['--securebits=+no_setuid_fixup'] : [];
  return [
    'setpriv',
    ...always,
    `--reuid=${uid}`,
    `--regid=${gid}`,
    '--clear-groups',
    `--inh-caps=${capabilities}`,
    `--ambient-caps=${capabilities}`,
    '--',
  ];
}

/** The right has number 8. Containers may lack it, although everything in them runs as root. */
function maySetSecurityBits(): boolean {
  try {
    const capabilities = /^CapEff:\s*([0-9a-f]+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
    return ((BigInt(`0x${capabilities}`) >> 8n) & 1n) === 1n;
  } catch {
    return false;
  }
}
