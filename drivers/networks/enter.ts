/**
 * Starts the harness again where it may make networks: in a namespace of its own, as root or as an ordinary user. All
 * else stays as it was, the files and the terminal for example. The networks end with the last process in them.
 */
import { spawnSync } from 'node:child_process';
import { pathOfTools } from './tools.ts';

/** Set for the harness inside. */
export const insideVariable: string = 'SEAMPROOF_OWN_NETWORKS';

export function isInside(environment: Readonly<Record<string, string | undefined>>): boolean {
  return environment[insideVariable] === '1';
}

export interface Entrance {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** The command that runs another one inside. */
export function entranceFor(argv: readonly string[]): Entrance {
  const asUser = process.getuid?.() === 0 ? [] : ['--user', '--map-current-user', '--keep-caps'];
  return {
    // If this process is killed, the one inside is killed too.
    argv: ['setpriv', '--pdeathsig', 'KILL', '--', 'unshare', ...asUser, '--net', '--uts', '--mount', '--', ...argv],
    environment: { [insideVariable]: '1' },
  };
}

const trialWithinMs = 10_000;

/** Makes a wire and a rule, as a run does: a namespace alone can be allowed where these are not. */
const trial = [
  'ip link set lo up',
  'echo 1 > /proc/sys/net/ipv4/ip_forward',
  'ip link add trial type veth peer name other',
  'nft "table ip trial { chain to { type nat hook prerouting priority -100; tcp dport 1 dnat to 198.18.7.1:1; }; }"',
  'unshare --net --uts true',
  'mount --bind /etc/hosts /etc/hosts',
].join(' && ');

export interface Obstacle {
  readonly reason: string;
  readonly advice?: string;
}

/** Why nodes can't have networks of their own here; `undefined` when they can. */
export function obstacleToOwnNetworks(): Obstacle | undefined {
  if (process.platform !== 'linux') return { reason: 'only Linux has them' };
  const [program = '', ...args] = entranceFor(['sh', '-c', trial]).argv;
  const { error, status, stderr } = spawnSync(program, args, {
    env: { ...process.env, PATH: pathOfTools() },
    encoding: 'utf8',
    timeout: trialWithinMs,
  });
  if (status === 0) return undefined;
  const reason = (error?.message ?? stderr.trim().split('\n')[0]) || `the trial ended with ${status}`;
  if (/not found|ENOENT/.test(reason)) return { reason, advice: 'install util-linux, iproute2, nftables and hostname' };
  return process.getuid?.() === 0
    ? {
        reason,
        advice:
          'start the container with the right to change its network (NET_ADMIN and SYS_ADMIN), or run outside of it',
      }
    : {
        reason,
        advice:
          'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0, which Ubuntu needs; or run the harness as root',
      };
}

/** A new network namespace has its loopback interface switched off. */
export const loopbackUp = ['ip', 'link', 'set', 'lo', 'up'];

/** That needs less than the networks of nodes do. */
export function canHaveOwnLoopback(): boolean {
  const [program = '', ...args] = entranceFor(loopbackUp).argv;
  return (
    spawnSync(program, args, { env: { ...process.env, PATH: pathOfTools() }, timeout: trialWithinMs }).status === 0
  );
}
