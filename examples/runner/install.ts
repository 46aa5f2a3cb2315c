/** Installs the programs of an example. */
import { spawnSync } from 'node:child_process';
import type { Example } from './examples.ts';

/** Debian's packages would start their servers as services. The harness starts its own. */
const installPackages = `
  policy=/usr/sbin/policy-rc.d
  if [ ! -e $policy ]; then trap 'rm -f $policy' EXIT; trap 'exit 130' INT TERM; printf '#!/bin/sh\\nexit 101\\n' > $policy; chmod +x $policy; fi
  export DEBIAN_FRONTEND=noninteractive
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "$@" > /dev/null`;

/** Nodes have networks of their own. */
const forNetworks = ['iproute2', 'nftables', 'hostname', 'util-linux'];

export function isInstalled({ has, folder }: Example): boolean {
  return (
    spawnSync('sh', ['-c', `command -v nft && command -v ip && (${has})`], { cwd: folder, stdio: 'ignore' }).status ===
    0
  );
}

/** What the programs print goes to standard error. */
export function install({ folder, debian, fetch }: Example): void {
  const run = (script: string, ...given: readonly string[]): void =>
    void spawnSync('sh', ['-euc', script, 'sh', ...given], { cwd: folder, stdio: ['ignore', 2, 2] });
  if (process.getuid?.() === 0) run(installPackages, ...debian, ...forNetworks);
  if (fetch !== undefined) run(fetch);
}

export function adviceFor({ name, debian, fetch }: Example): string {
  const fetching = fetch === undefined ? '' : `, and in its folder: ${fetch}`;
  return `${name} is not installed. Add --install, as root on Debian. Or install ${[...debian, ...forNetworks].join(' ')}${fetching}`;
}
