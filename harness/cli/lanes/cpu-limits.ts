/** What limits the CPU time of this process: the CPUs that it may run on, and the quotas of its cgroups. */
import { availableParallelism, cpus } from 'node:os';
import { allowedCpus } from '../../../drivers/cpu-meter.ts';
import { readIfThere } from '../../../drivers/process-table.ts';

export interface CpuLimit {
  readonly cores: number;
  /** A counter of the CPU time used under this limit, also by other programs. */
  readonly busyMs: number;
}

type Read = typeof readIfThere;

const tickMs = 10;
const sum = (numbers: readonly number[]): number => numbers.reduce((total, one) => total + one, 0);

export const cpuLimits = (read: Read = readIfThere): readonly CpuLimit[] => [machineLimit(read), ...quotas(read)];

function machineLimit(read: Read): CpuLimit {
  const rows = allowedCpus(read);
  if (rows.length === 0) {
    const busyMs = sum(cpus().map(({ times: { user, nice, sys, irq } }) => user + nice + sys + irq));
    return { cores: availableParallelism(), busyMs };
  }
  // All but idle and iowait. `cpus()` lacks softirq and steal time, so a busy host would look like idle cores.
  const ticks = rows.flatMap((fields) => [...fields.slice(0, 3), ...fields.slice(5, 8)]);
  return { cores: rows.length, busyMs: tickMs * sum(ticks.map(Number)) };
}

/** A container with `--cpus 2` sees all cores of its host, and they look idle while it is throttled. */
function quotas(read: Read): readonly CpuLimit[] {
  const groups = read('/proc/self/cgroup') ?? '';
  const v1 = /^\d+:(?:\w+,)*cpu(?:,\w+)*:(.*)$/m.exec(groups)?.[1];
  const names = (v1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? '').split('/').filter(Boolean);
  // The quota of an ancestor applies too. In a container, the root is the container's own group.
  const lineage = ['', ...names.map((_, at) => `/${names.slice(0, at + 1).join('/')}`)];
  const limits = lineage.map((group) => (v1 === undefined ? quotaV2 : quotaV1)(group, read));
  return limits.filter(({ cores, busyMs }) => cores > 0 && busyMs >= 0);
}

function quotaV1(group: string, read: Read): CpuLimit {
  const numberIn = (file: string): number => Number(read(`/sys/fs/cgroup/${file}`));
  return {
    cores: numberIn(`cpu${group}/cpu.cfs_quota_us`) / numberIn(`cpu${group}/cpu.cfs_period_us`),
    busyMs: numberIn(`cpuacct${group}/cpuacct.usage`) / 1e6,
  };
}

function quotaV2(group: string, read: Read): CpuLimit {
  const [quota, period] = read(`/sys/fs/cgroup${group}/cpu.max`)?.split(' ') ?? [];
  const usedUs = /^usage_usec (\d+)/m.exec(read(`/sys/fs/cgroup${group}/cpu.stat`) ?? '')?.[1];
  return { cores: Number(quota) / Number(period), busyMs: Number(usedUs) / 1000 };
}
