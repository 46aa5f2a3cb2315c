import { spawnSync } from 'node:child_process';
import { obstacleToOwnNetworks } from '../../drivers/networks/enter.ts';

const succeeds = (script: string, ...given: readonly string[]): boolean => spawnSync('sh', ['-euc', script, 'sh', ...given]).status === 0;

function skip(what: string, reason: string): false {
  console.warn(`${what} are not tested: ${reason}`);
  return false;
}

/**
 * Can nodes have networks of their own here, and are these programs there? If not, says so. With `CI_REQUIRE_ALL=1` a missing program is an error, since it
 * can be installed; what the system doesn't allow is not.
 */
export function hasOwnNetworksAnd(...programs: readonly string[]): boolean {
  const missing = ['ip', 'nft', 'hostname', ...programs].find((program) => !succeeds('command -v "$1"', program));
  if (missing !== undefined && process.env['CI_REQUIRE_ALL'] === '1') throw new Error(`CI_REQUIRE_ALL=1, but there is no ${missing}`);
  const reason = missing === undefined ? obstacleToOwnNetworks()?.reason : `there is no ${missing}`;
  return reason === undefined || skip('Nodes with networks of their own', reason);
}

/** Does the system let root mount a file as a disk? */
export function canMountFiles(): boolean {
  const trial = 'cd "$(mktemp -d)"; trap "rm -rf $PWD" EXIT; truncate -s 8M a; mkfs.ext4 -q a; mkdir b; mount -o loop a b; umount b';
  return succeeds('unshare --mount sh -euc "$1"', trial) || skip('Nodes with disks of their own', 'no file can be mounted here');
}
