/**
 * The object that all phases of a run share: its configuration, its files and connections, and the results of each
 * phase.
 */

import { randomInt, randomUUID } from 'node:crypto';
import path from 'node:path';
import type { Hooks } from '../../core/contracts/hooks.ts';
import type { EvidenceNode, FaultRecord, RunControl, RunEvidence, RunWindow } from '../../core/evidence/index.ts';
import { idLengths } from '../../core/evidence/journeys.ts';
import type { LedJob } from '../../core/evidence/signals.ts';
import { createRecorder, type JsonLinesFile, openJsonLines, type Recorder } from '../../core/history/index.ts';
import { defined } from '../../core/util/defined.ts';
import { messageOf } from '../../core/util/message-of.ts';
import { real } from '../../core/util/paths.ts';
import {
  type AttachedDriver,
  type Guardian,
  openJournal,
  type ProjectDriver,
  type RunDriver,
} from '../../drivers/index.ts';
import type { TargetProbe } from '../../nemesis/index.ts';
import type { BackgroundWork } from '../../nemesis/takeover/index.ts';
import { createProxyPlane, type ProxyPlane } from '../../proxy/index.ts';
import type { RunSummary } from '../../reports/index.ts';
import type { DeploymentOptions } from '../system/index.ts';
import type { ClientStats } from '../workloads/index.ts';
import { clientBytesOf } from './clients/bypass.ts';
import type { PublishedPorts } from './deploy/shared-ports.ts';
import { type EvidenceWatch, watchEvidence } from './evidence-watch.ts';
import { watchFreeSpace } from './free-space.ts';
import { guard } from './guard.ts';
import type { RunObserver } from './io.ts';
import type { PreparedRun } from './prepare/index.ts';
import { entryNamed } from './registry.ts';
import { createRemarks, type Remarks } from './remarks.ts';
import { storedOperation, storedRequest } from './secrets.ts';
import { actionNamesIn } from './server-actions.ts';
import type { Patience } from './settle/quiesce.ts';
import { largeFileName, runFiles } from './stored/files.ts';
import { createWindows, type RunClock, type Stalls, type Windows, watchStalls } from './time.ts';
import { collectUnreadLinks, type UnreadLinks } from './unread-links.ts';

export interface RunLimits {
  /** How long nodes have to become ready, after deployment and after a fault. */
  readonly healthyMs: number;
  /** How much longer than planned the load may last while a fault is active. */
  readonly extensionMs: number;
  /** How long the run waits until the target is quiet. */
  readonly patience: Patience;
  /** The same after an interruption. It is short, because a person is waiting. */
  readonly patienceWhenInterrupted: Patience;
  readonly finalReadsMs: number;
}

export const runLimits: RunLimits = {
  healthyMs: 30_000,
  extensionMs: 30_000,
  patience: { noProgressMs: 25_000, limitMs: 180_000 },
  patienceWhenInterrupted: { noProgressMs: 3000, limitMs: 5000 },
  finalReadsMs: 60_000,
};

/** The surroundings of a run: its directory, its clock, and its connection to the command that started it. */
export interface RunPlace {
  readonly directory: string;
  readonly clock: RunClock;
  /** Aborted when the run is interrupted. */
  readonly signal: AbortSignal;
  readonly observer: RunObserver;
  readonly limits: RunLimits;
  readonly ports?: PublishedPorts;
  readonly hooks?: Hooks | undefined;
}

/** A default rate that the warm-up has lowered. */
export interface FittedLoad {
  readonly ratePerSecond: number;
  /** How long the repeated warm-ups took. The plan and the end of the load come that much later. */
  readonly addedMs: number;
  /** `false`: the lowest rate was still too high. */
  readonly isServed: boolean;
}

/**
 * Results of the phases. Each phase writes only its own properties. After an interruption, later phases have written
 * nothing.
 */
export interface Seen {
  nodes: readonly EvidenceNode[];
  replicas: readonly string[];
  stats: ClientStats | undefined;
  /** Those of the further lanes. */
  statsOfLanes?: readonly RunSummary['stats'][];
  faults: readonly FaultRecord[];
  /** The end of every key that clients use in this run. Empty if the target has no data of earlier runs. */
  keySuffix: string;
  /** Operations a second, when the run calculated them from a measurement before the load. */
  ratePerSecond: number | undefined;
  fitted?: FittedLoad;
  backgroundWork?: BackgroundWork;
  /** Only a copy with a time without faults can learn them, so it tells the other copies and lanes. */
  ledJobs?: { get(): readonly LedJob[] | undefined; set(jobs: readonly LedJob[]): void };
  /** The nodes that counted as ready only because they have opened a port that they don't list. */
  onlyListening?: Set<string>;
  /** When each served customer of a load ended, by its key. */
  servedAt?: ReadonlyMap<string, number>;
  /** How much longer than planned the load lasted, because of faults. */
  extendedMs?: number;
  /** The final state of the target, read once it was quiet. */
  ledger: object | undefined;
  control: RunControl | undefined;
  recovery: RunEvidence['recovery'];
  journeys?: RunEvidence['journeys'];
  effects?: RunEvidence['effects'];
  coverage?: RunEvidence['coverage'];
  traffic?: TargetProbe['traffic'];
  cpu?: RunEvidence['cpu'];
  cpuUnderLoad?: RunEvidence['cpu'];
  /** What the driver could not clean up, one text for each process, container or change. */
  leftovers: readonly string[];
}

export interface Run extends PreparedRun, RunPlace {
  /** Aborted when the run is interrupted, and when evidence is lost. */
  readonly signal: AbortSignal;
  readonly driver: RunDriver | AttachedDriver | ProjectDriver;
  /** By its clock. No node is older, unless the run attaches to it. */
  readonly openedAt: number;
  /** Marks the processes of the run. */
  readonly runId: string;
  /** Recovers the run if the harness is killed. */
  readonly guardian: Guardian;
  /** What the ids of its journeys begin with. Not from the seed, since the target may have data of earlier runs. */
  readonly idPrefix: string;
  readonly links: ProxyPlane;
  readonly recorder: Recorder;
  readonly traffic: JsonLinesFile;
  readonly connections: JsonLinesFile;
  /** What the links of clients carried, on connections that have ended. */
  clientBytes(): number;
  readonly unreadLinks: UnreadLinks;
  readonly signals: JsonLinesFile;
  readonly evidence: EvidenceWatch;
  readonly deploymentOptions: DeploymentOptions;
  readonly windows: Windows;
  readonly remarks: Remarks;
  readonly stalls: Stalls;
  /** Ids of the faults that are active now. */
  readonly activeFaults: Set<string>;
  readonly seen: Seen;
  /** Begins a window, and announces it to the observer. */
  enter(name: RunWindow['name']): void;
  /** Adds a remark that something did not go as planned. The verdict can't be valid then. */
  doubt(text: string): void;
  /** Registers a function that the run calls when it is torn down. The function registered last is called first. */
  atEnd(stop: () => void | Promise<void>): void;
  readonly cleanUps: (() => void | Promise<void>)[];
  /**
   * Handles an error of a phase: after an interruption the run continues with its report; otherwise this throws the
   * error again.
   */
  endEarly(error: unknown): void;
  /** `endEarly` threw an error. An error during teardown must not replace it. */
  readonly hasFailed: boolean;
}

/**
 * `first`: the run whose system is replaced by a fresh copy. This one has nodes, proxies and a directory of its own,
 * but adds to the history, the traffic, the signals and the results of that run.
 */
export function openRun(prepared: PreparedRun, place: RunPlace, first?: Run): Run {
  const { config, registry, target, secrets } = prepared;
  const { directory, clock, observer } = place;
  const file = (name: string): string => path.join(directory, name);
  const evidence = first?.evidence ?? watchEvidence(place.signal);
  const guardian = guard(directory, observer);
  const journal = openJournal(directory, guardian.process);
  const driver = entryNamed(registry.drivers, 'driver', config.driver).create(config, {
    runDirectory: directory,
    journal,
    note: observer.note,
    breaks: prepared.breaks,
    project: target.project,
    leavesPortsOut: place.ports?.areLeftOut,
    found: prepared.found,
  });
  driver.onLost((reason) => evidence.lose(reason));
  const traffic = first?.traffic ?? openJsonLines(file(largeFileName(runFiles.traffic, config)));
  const connections = first?.connections ?? openJsonLines(file(largeFileName(runFiles.connections, config)));
  let clientBytes = 0;
  const unreadLinks = first?.unreadLinks ?? collectUnreadLinks();
  const idPrefix = `q${Array.from({ length: idLengths.prefix - 1 }, () => randomInt(36).toString(36)).join('')}`;
  const links = createProxyPlane({
    protocol: registry.protocol,
    known: registry.protocols,
    now: clock.now,
    classify: target.classify ?? (() => ({})),
    actionNameOf: actionNamesIn(() => {
      if (!('prepare' in driver)) return [];
      const folders = target.project?.filesOf?.(config.targetOptions).writable ?? [];
      return folders.map((folder) => driver.addresses?.inView?.(real(folder)) ?? folder);
    }),
    ...defined({ headerNames: target.headerNames, idPrefix: prepared.workload.journeys && idPrefix }),
    onRecord: (record) => evidence.keep(() => traffic.append(storedRequest(record, secrets))),
    onConnection: (record) => {
      clientBytes += clientBytesOf(record);
      unreadLinks.add(record);
      evidence.keep(() => connections.append(record));
    },
  });
  driver.onExit((node) => links.nodeEnded(node));
  const windows = createWindows(clock.now);
  const remarks = first?.remarks ?? createRemarks(({ text }) => observer.note(text));
  const doubt = (text: string): void => remarks.add({ text, preventsValid: true });
  const endWatchOfDisk = watchFreeSpace(directory, evidence.lose);
  const cleanUps: (() => void | Promise<void>)[] = [endWatchOfDisk];
  let hasFailed = false;
  return {
    ...prepared,
    ...place,
    limits: {
      ...place.limits,
      extensionMs: place.limits.extensionMs + patienceOfFaultsMs(prepared),
      ...defined({ healthyMs: target.readyWithinMs }),
    },
    signal: evidence.signal,
    driver,
    runId: journal.runId,
    guardian,
    idPrefix,
    links,
    recorder:
      first?.recorder ??
      createRecorder({
        path: file(runFiles.history),
        now: clock.now,
        inFile: (operation) => storedOperation(operation, secrets),
      }),
    traffic,
    connections,
    clientBytes: () => clientBytes,
    unreadLinks,
    signals: first?.signals ?? openJsonLines(file(largeFileName(runFiles.signals, config))),
    evidence,
    deploymentOptions: deploymentOptionsOf(prepared),
    windows: first?.windows ?? windows,
    remarks,
    stalls: first?.stalls ?? watchStalls(clock.now),
    activeFaults: new Set(),
    seen: first?.seen ?? {
      nodes: [],
      replicas: [],
      stats: undefined,
      faults: [],
      keySuffix: '',
      ratePerSecond: undefined,
      ledger: undefined,
      control: undefined,
      recovery: undefined,
      leftovers: [],
    },
    openedAt: clock.now(),
    enter(name) {
      // The start of a further copy is a part of the first one's window.
      if (first !== undefined) return;
      windows.enter(name);
      observer.phase(name);
    },
    doubt,
    atEnd: (stop) => void cleanUps.unshift(stop),
    cleanUps,
    endEarly(error) {
      // A node may have failed to start for lack of space.
      endWatchOfDisk();
      try {
        evidence.throwIfLost();
        if (!evidence.signal.aborted) throw error;
      } catch (thrown) {
        hasFailed = true;
        throw thrown;
      }
      if (error !== evidence.signal.reason) doubt(`something failed after the interruption: ${messageOf(error)}`);
    },
    get hasFailed() {
      return hasFailed;
    },
  };
}

/** The longest that a fault of this run may wait for the target. */
function patienceOfFaultsMs({ plan, registry }: PreparedRun): number {
  const planned = registry.nemeses.filter(({ name }) => plan.faults.some(({ nemesis }) => nemesis === name));
  return planned.reduce((longest, { needs }) => Math.max(longest, needs?.patienceMs ?? 0), 0);
}

function deploymentOptionsOf({ config, plan, registry }: PreparedRun): DeploymentOptions {
  const { replicas, readQuorum, writeQuorum, leaseMs, inventoryConsistency, targetOptions, bug } = config;
  const breaksNodes = plan.faults.some(
    ({ nemesis }) => entryNamed(registry.nemeses, 'nemesis', nemesis).needsNodeFaults === true,
  );
  return {
    replicas,
    readQuorum,
    writeQuorum,
    leaseMs,
    inventoryConsistency,
    targetOptions,
    ...defined({ bug }),
    // Without this key, nodes reject every request to break their clocks and disks. So only runs with such faults have
    // one.
    ...(breaksNodes ? { faultKey: randomUUID() } : {}),
  };
}
