/**
 * Gives a node what a container has to itself: a home, a `/tmp`, and a hosts file.
 *
 * Projects, programs and runs can be in the machine's `/tmp`, so the node's has a symbolic link to each thing there. An
 * overlay would be neater, but its upper layer, in the run's directory, must not be inside its lower one.
 */
import { chownSync, existsSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import path from 'node:path';
import type { User } from '../ordinary-user.ts';

const tmp = '/tmp';
/** Where a node has the machine's `/tmp`, inside its own. */
const machine = '.machine';
/** It is in there too. The path of a run is too long for a Unix socket in it. */
const homeName = '.home';

/** Where tools keep what the user has installed, by the variable that tells them so when the home is another. */
const installedAt = {
  ASDF_DATA_DIR: '.asdf',
  CARGO_HOME: '.cargo',
  COREPACK_HOME: '.cache/node/corepack',
  DENO_DIR: '.cache/deno',
  GOPATH: 'go',
  MISE_DATA_DIR: '.local/share/mise',
  NUGET_PACKAGES: '.nuget/packages',
  POETRY_VIRTUALENVS_PATH: '.cache/pypoetry/virtualenvs',
  PYTHONUSERBASE: '.local',
  RUSTUP_HOME: '.rustup',
  VOLTA_HOME: '.volta',
  WORKON_HOME: '.local/share/virtualenvs',
};

/** If the harness has these, they lead into the user's own home. */
const partsOfHome = {
  XDG_CACHE_HOME: '.cache',
  XDG_CONFIG_HOME: '.config',
  XDG_DATA_HOME: '.local/share',
  XDG_STATE_HOME: '.local/state',
};

/**
 * The mounts are made in this order so that none appears inside the run's directory, where a file watcher would look.
 */
const mountAll = `
  own=$1; shift
  mount --bind "$own/hosts" /etc/hosts
  mount --bind "$own/tmp" "$own/tmp"
  mount --rbind ${tmp} "$own/tmp/${machine}"
  mount --no-mtab --move "$own/tmp" ${tmp}
  for name; do mount --rbind "${tmp}/${machine}/$name" "${tmp}/$name"; done`;

export interface OwnFoldersOptions {
  /** Is made, and contains everything. */
  readonly directory: string;
  readonly user: User | undefined;
  readonly hostsFile: string;
  /** Real paths that must stay so: programs compare them. Those in `/tmp` are mounted instead of linked. */
  readonly kept: readonly string[];
  /** Is this socket of the machine meant for the node? */
  mayReach(socket: string): boolean;
}

export interface OwnFolders {
  /** Must run once, in the node's mount namespace. */
  readonly commandToMount: readonly string[];
  readonly variables: Readonly<Record<string, string>>;
  /** Links what has appeared in the machine's `/tmp` since the last call. */
  refresh(): void;
}

export function ownFolders({ directory, user, hostsFile, kept, mayReach }: OwnFoldersOptions): OwnFolders {
  const ownTmp = path.join(directory, 'tmp');
  const home = path.join(ownTmp, homeName);
  const mounted = readdirSync(tmp, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && kept.some((one) => `${one}/`.startsWith(`${tmp}/${entry.name}/`)))
    .map(({ name }) => name);
  for (const folder of [home, ...[machine, ...mounted].map((name) => path.join(ownTmp, name))])
    mkdirSync(folder, { recursive: true });
  if (user !== undefined) for (const folder of [home, ownTmp]) chownSync(folder, user.uid, user.gid);
  writeFileSync(path.join(directory, 'hosts'), hostsFile);
  const seen = new Set([machine, homeName, ...mounted]);
  return {
    commandToMount: ['sh', '-euc', mountAll, 'sh', directory, ...mounted],
    variables: variablesFor(path.join(tmp, homeName)),
    refresh() {
      for (const entry of readdirSync(tmp, { withFileTypes: true })) {
        // A link to a socket of the machine would keep the node's own server from starting.
        if (seen.has(entry.name) || (entry.isSocket() && !mayReach(path.join(tmp, entry.name)))) continue;
        seen.add(entry.name);
        try {
          symlinkSync(path.join(machine, entry.name), path.join(ownTmp, entry.name));
        } catch {
          // The node has a file of that name already, or its disk is full.
        }
      }
    },
  };
}

function variablesFor(home: string): Record<string, string> {
  const isSet = (name: string): boolean => process.env[name] !== undefined;
  const installed = Object.entries(installedAt)
    .map(([name, folder]) => [name, path.join(homedir(), folder)] as const)
    .filter(([name, folder]) => !isSet(name) && existsSync(folder));
  const parts = Object.entries(partsOfHome)
    .filter(([name]) => isSet(name))
    .map(([name, folder]) => [name, path.join(home, folder)] as const);
  return { ...Object.fromEntries([...installed, ...parts]), HOME: home, TMPDIR: tmp };
}
