/**
 * Runs the nodes of a target, and cleans up after a run whose harness was killed.
 *
 *     const journal = openJournal(runDirectory);
 *     const driver = createLocalDriver({ runDirectory, journal });
 *     const [port] = await freePorts(1);
 *     await driver.start({ name: 'replica-1', role: 'replica', argv: ['node', 'replica.js'], env: { PORT: String(port) }, port });
 */

export type {
  AttachedDriver,
  Driver,
  EdgeCut,
  MachinePart,
  NatRedirects,
  NetworkCut,
  NodeAddress,
  NodeExit,
  NodeNetwork,
  NodePlace,
  NodePorts,
  NodeSpec,
  NodeState,
  NodeStatus,
  Preparation,
  ProjectDriver,
  ProxyRoute,
  RunDriver,
} from '../core/contracts/driver.ts';
export { freePorts } from '../core/util/ports.ts';
export { openCallers } from './callers.ts';
export { followProcesses, startCpuMeter } from './cpu-meter.ts';
export type { DriverKind, DriverOptions } from './driver-kind.ts';
export { type Guardian, startGuardian } from './guardian.ts';
export { type Journal, type JournalEntry, openJournal } from './journal.ts';
export type { LocalDriverOptions } from './local-driver.ts';
export { isInside, type Obstacle } from './networks/enter.ts';
export { hostNames, hostnameOf, hostsFileOf } from './networks/host-names.ts';
export { listenOutside } from './networks/outer-ports.ts';
export { runTool } from './networks/tools.ts';
export { lowerPriority } from './priority.ts';
export { runIdVariable, systemProcessTable } from './process-table.ts';
export { type RecoveredProcess, type Recovery, recoverAll } from './recover.ts';
export { filesOfRuns } from './run-entries.ts';
export { nextFoldersIn } from './view/next-folders.ts';
