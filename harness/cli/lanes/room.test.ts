import { expect, it } from 'vitest';
import { cpuLimits } from './cpu-limits.ts';
import { lanesThatFit, Room } from './room.ts';

const waiting = {
  cores: 2,
  busyCores: 0.6,
  busyCoresOfOne: 0.5,
  lanes: 1,
  stalled: 0,
  isLearning: false,
  watchMs: 0,
  bootCoreMs: 10_000,
  readyWithinMs: 90_000,
  freeBytes: 8e9,
  usedBytes: 5e8,
  startMs: 30_000,
  startCoreMs: 15_000,
  leftMs: 600_000,
};
const watching = { isLearning: true, busyCores: 0.1, bootCoreMs: 3000, startMs: 7000 };

it.each([
  ['a system that mostly waits', {}, 3],
  ['cores that four lanes have not filled', { lanes: 4, busyCores: 1.5 }, 5],
  ['cores that they have', { lanes: 4, busyCores: 1.8 }, 4],
  ['a start that costs more than the idle time', { lanes: 2, busyCores: 1.65, startCoreMs: 60_000 }, 2],
  ['no load at all', { lanes: 6, busyCores: 0 }, 8],
  ['eight at work', { lanes: 8, busyCores: 0.4 }, 8],
  ['eight of which one waits for a reaper', { lanes: 8, stalled: 1, busyCores: 0.4 }, 9],
  ['eight that wait on busy cores', { lanes: 8, stalled: 7, busyCores: 1.9 }, 8],
  ['a first lane that is learning', { isLearning: true }, 3],
  ['another that is starting meanwhile', { isLearning: true, lanes: 2, busyCores: 1.5 }, 2],
  ['lanes that wait for the baseline', { isLearning: true, lanes: 4, busyCores: 0.1 }, 4],
  ['quick starts beside a watch', { ...watching, watchMs: 10_000 }, 4],
  ['a longer watch', { ...watching, watchMs: 20_000 }, 7],
  ['one that ends before a start would', { ...watching, lanes: 4, watchMs: 6000 }, 4],
  ['a core that another program uses', { isLearning: true, lanes: 2, busyCores: 1, busyCoresOfOne: 1.4 }, 2],
  ['waiting lanes with a browser', { isLearning: true, lanes: 2, busyCores: 0.1, busyCoresOfOne: 1.7 }, 2],
  ['starts that would time out side by side', { bootCoreMs: 50_000 }, 2],
  ['a slow start', { startMs: 250_000 }, 2],
])('chooses the lanes for %s', (_, load, lanes) => {
  expect(lanesThatFit({ ...waiting, ...load }).lanes).toBe(lanes);
});

it.each([
  [{ busyCores: 1.9 }, 'the cores are busy'],
  [{ freeBytes: 5e8 }, 'not enough memory'],
  [{ bootCoreMs: 80_000 }, 'would not be ready in time'],
  [{ startMs: 5000, leftMs: 20_000 }, 'the trials are over before'],
])('says why %o leaves one lane', (load, why) => {
  expect(lanesThatFit({ ...waiting, ...load })).toEqual({ lanes: 1, why: expect.stringContaining(why) });
});

type Files = Record<string, string>;

/** Samples every 5 s, as the first lane does. `filesAt` gets the seconds since the start. */
function lanesAfter(seconds: number, filesAt: (second: number) => Files): number {
  let second = 0;
  let lanes = 1;
  const room = new Room(() => ({
    at: 1000 * second,
    freeBytes: 64e9,
    limits: cpuLimits((file) => filesAt(second)[file]),
  }));
  second = 5;
  room.markStarted();
  while (second < seconds) {
    room.watch();
    second += 5;
    ({ lanes } = lanesThatFit({ ...waiting, ...room.loadOf(1000), lanes }));
  }
  return lanes;
}

/** The process may use two of three CPUs. Takes the seconds that each of these two has spent. */
function machine(user: number, steal = 0): Files {
  const row = `${100 * user} 0 0 0 0 0 0 ${100 * steal} 0 0`;
  return {
    '/proc/self/status': 'Cpus_allowed:\t3',
    '/proc/stat': `cpu0 ${row}\ncpu1 ${row}\ncpu2 0 0 0 0 0 0 0 0 0 0`,
  };
}

const inCgroupV2 =
  (quota: string) =>
  (second: number): Files => ({
    ...machine(second / 2),
    '/proc/self/cgroup': '0::/jobs/7',
    '/sys/fs/cgroup/jobs/cpu.max': `${quota} 100000\n`,
    '/sys/fs/cgroup/jobs/cpu.stat': `usage_usec ${1e6 * second}`,
  });

const inCgroupV1 =
  (quota: string) =>
  (second: number): Files => ({
    ...machine(second / 2),
    '/proc/self/cgroup': '3:cpuset:/\n2:cpu,cpuacct:/docker/7\n0::/',
    '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': quota,
    '/sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000',
    '/sys/fs/cgroup/cpuacct/cpuacct.usage': `${1e9 * second}`,
  });

it.each<[string, (second: number) => Files]>([
  ['a busy machine has a lull in each minute', (second) => machine(second - 5 * Math.floor(second / 60))],
  ['the host steals the rest of the time', (second) => machine(second / 2, second / 2)],
  ['a quota of cgroups v2 is used up', inCgroupV2('100000')],
  ['a quota of cgroups v1 is used up', inCgroupV1('100000')],
])('adds no lane if %s', (_, filesAt) => {
  expect(lanesAfter(300, filesAt)).toBe(1);
});

it.each<[string, (second: number) => Files]>([
  ['the other work has ended', (second) => machine(Math.min(second, 270))],
  ['cgroups v2 set no quota', inCgroupV2('max')],
  ['cgroups v1 set no quota', inCgroupV1('-1')],
])('adds lanes if %s', (_, filesAt) => {
  expect(lanesAfter(300, filesAt)).toBeGreaterThan(2);
});
