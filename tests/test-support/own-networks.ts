import { spawnSync } from 'node:child_process';
import { obstacleToOwnNetworks } from '../../drivers/networks/enter.ts';
import { hasProgram, impossible } from './needs.ts';

const succeeds = (script: string, ...given: readonly string[]): boolean =>
  spawnSync('sh', ['-euc', script, 'sh', ...given]).status === 0;

const packages: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  nft: 'nftables',
  psql: 'postgresql',
  etcd: 'etcd-server',
  'mkfs.ext4': 'e2fsprogs',
};

/** Can nodes have networks of their own here, and are these programs there? */
export function hasOwnNetworksAnd(...programs: readonly string[]): boolean {
  if (!['ip', 'nft', 'hostname', ...programs].every((program) => hasProgram(program, packages[program]))) return false;
  const reason = obstacleToOwnNetworks()?.reason;
  return reason === undefined || impossible('tests of nodes with networks of their own', reason);
}

/** Does the system let root mount a file as a disk? */
export function canMountFiles(): boolean {
  const trial =
    'cd "$(mktemp -d)"; trap "rm -rf $PWD" EXIT; truncate -s 8M a; mkfs.ext4 -q a; mkdir b; mount -o loop a b; umount b';
  return (
    succeeds('unshare --mount sh -euc "$1"', trial) ||
    impossible('tests of nodes with disks of their own', 'no file can be mounted here')
  );
}
