/** A container engine for tests that need one, and what of ours it holds. */

import { execFileSync } from 'node:child_process';
import { lacking } from './needs.ts';

/** `docker …`; throws with what it said when it fails. */
export function docker(...args: readonly string[]): string {
  return execFileSync('docker', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] }).trim();
}

export function hasEngine(): boolean {
  try {
    docker('version', '--format', '{{.Server.Version}}');
    return true;
  } catch {
    return lacking(
      'tests of --driver docker',
      '`scripts/container-engine.sh up` installs and starts a container engine',
    );
  }
}

export function hasCompose(): boolean {
  if (!hasEngine()) return false;
  try {
    docker('compose', 'version');
    return true;
  } catch {
    return lacking('tests of compose projects in containers', "install Docker's compose plugin");
  }
}

/** Containers, networks and volumes with the label of any run. */
export function labelledThings(): readonly string[] {
  const label = 'label=seamproof.run';
  return [
    docker('ps', '--all', '--filter', label, '--format', '{{.Names}}'),
    docker('network', 'ls', '--filter', label, '--format', '{{.Name}}'),
    docker('volume', 'ls', '--filter', label, '--format', '{{.Name}}'),
  ].flatMap((lines) => lines.split('\n').filter((line) => line !== ''));
}
