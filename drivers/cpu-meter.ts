/** Tells the CPU time of a run from that of the rest of the machine, by /proc. Without /proc, every share is 0. */
import { readdirSync } from 'node:fs';
import type { CpuSample } from '../core/evidence/index.ts';
import { isOfAnyRun, procIds, procView, readIfThere, statFieldsOf } from './process-table.ts';

export interface RunProcesses {
  readonly runId: string;
  /** The nodes are containers. They may lack the run's id, so every container counts as a part of the run. */
  readonly inContainers: boolean;
}

/** A node of another lane is no outside load. But its waits say nothing about this copy, and take long to read. */
type Relation = 'own' | 'of another lane' | 'foreign';
type Processes = ReadonlyMap<number, Relation>;

interface Counters {
  readonly atNs: number;
  readonly ticks: Readonly<Record<'all' | 'used' | 'steal' | 'own', number>>;
  /** Time on a run queue, by thread. */
  readonly waitedNs: ReadonlyMap<string, number>;
}

/** Each call of the result measures the time since the call before. `ownProcesses`: see `followProcesses`. */
export function startCpuMeter(ownProcesses: () => Processes): () => Pick<CpuSample, 'others' | 'steal' | 'waited'> {
  let last = readCounters(ownProcesses());
  return () => {
    const [before, after] = [last, readCounters(ownProcesses())];
    last = after;
    const ticks = (kind: keyof Counters['ticks']): number => Math.max(0, after.ticks[kind] - before.ticks[kind]);
    const waits = [...after.waitedNs].map(([thread, ns]) => ns - (before.waitedNs.get(thread) ?? ns));
    return {
      // By subtraction, because other processes may be short-lived, or hidden from this one.
      others: share(ticks('used') - ticks('own'), ticks('all')),
      steal: share(ticks('steal'), ticks('all')),
      waited: share(Math.max(0, ...waits), after.atNs - before.atNs),
    };
  };
}

function share(part: number, whole: number): number {
  return whole > 0 ? Number(Math.min(1, Math.max(0, part / whole)).toFixed(2)) : 0;
}

/** Finds the harness, its nodes and their descendants. Each process is examined once, so meters should share it. */
export function followProcesses({ runId, inContainers }: RunProcesses): () => Processes {
  const ownGroup = readIfThere('/proc/self/cgroup');
  const isContainer = (pid: number): boolean => {
    const group = readIfThere(`/proc/${pid}/cgroup`) ?? '';
    return group !== ownGroup && /docker|libpod/.test(group);
  };
  let known = new Map<number, Relation>([[process.pid, 'own']]);
  const relationOf = (pid: number): Relation => known.get(pid) ?? examine(pid);
  const examine = (pid: number): Relation => {
    const view = procView(pid);
    if (view === undefined) return 'foreign';
    const ofParent = relationOf(view.parent);
    if (ofParent === 'foreign') return view.belongsTo(runId) || (inContainers && isContainer(pid)) ? 'own' : 'foreign';
    return ofParent === 'own' && isOfAnyRun(pid) && !view.belongsTo(runId) ? 'of another lane' : ofParent;
  };
  return () => {
    known = new Map(procIds().map((pid) => [pid, relationOf(pid)]));
    return known;
  };
}

function readCounters(processes: Processes): Counters {
  const pids = [...processes].flatMap(([pid, relation]) => (relation === 'foreign' ? [] : pid));
  const threads = pids.filter((pid) => processes.get(pid) === 'own').flatMap(threadsOf);
  const sum = (fields: readonly string[]): number => fields.reduce((total, field) => total + Number(field), 0);
  // proc(5): user, nice, system, idle, iowait, irq, softirq, steal. Interrupts may be the run's own traffic.
  const cpus = allowedCpus();
  const columns = (from: number, to: number): number => sum(cpus.flatMap((fields) => fields.slice(from, to)));
  // utime, stime, and the same of children that have ended.
  const own = sum(pids.flatMap((pid) => statFieldsOf(pid)?.slice(11, 15) ?? []));
  return {
    atNs: performance.now() * 1e6,
    ticks: { all: columns(0, 8), used: columns(0, 3), steal: columns(7, 8), own },
    waitedNs: new Map(
      threads.map((thread) => [thread, Number(readIfThere(`${thread}/schedstat`)?.split(' ')[1] ?? 0)]),
    ),
  };
}

/** The rows of /proc/stat for the CPUs that the run may use: a job of CI may be confined to two of many. */
export function allowedCpus(read = readIfThere): readonly (readonly string[])[] {
  const mask = /^Cpus_allowed:\s*([0-9a-f,]+)/m.exec(read('/proc/self/status') ?? '')?.[1] ?? '0';
  const allowed = BigInt(`0x${mask.replaceAll(',', '')}`);
  return [...(read('/proc/stat') ?? '').matchAll(/^cpu(\d+) (.*)$/gm)].flatMap(([, cpu = '', fields = '']) =>
    ((allowed >> BigInt(cpu)) & 1n) === 1n ? [fields.split(' ')] : [],
  );
}

function threadsOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}`);
  } catch {
    // It has just exited.
    return [];
  }
}
