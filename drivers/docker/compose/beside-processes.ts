/** An application as processes of this machine, and its stores in containers. Each verb goes to the node's driver. */
import type { RunDriver, WatchedDriver } from '../../../core/contracts/driver.ts';
import type { Journal } from '../../journal.ts';
import { ComposeDriver, type ComposeDriverOptions } from './driver.ts';

export function besideProcesses(options: ComposeDriverOptions, open: (journal: Journal) => RunDriver): RunDriver {
  // After this entry nothing is recovered, so neither half may write it alone.
  const journal: Journal = {
    runId: options.journal.runId,
    append: (entry) => void (entry.entry === 'disposed' || options.journal.append(entry)),
  };
  const processes = open(journal);
  // The harness serves the published ports.
  const containers = new ComposeDriver({ ...options, journal, leavesPortsOut: true });
  const isProcess = (node: string): boolean => options.project.application?.processes.includes(node) === true;
  const of = (node: string): WatchedDriver => (isProcess(node) ? processes : containers);
  const onBoth = (listen: (driver: WatchedDriver) => () => void): (() => void) => {
    const stops = [processes, containers].map(listen);
    return () => {
      for (const stop of stops) stop();
    };
  };
  return {
    name: containers.name,
    givesAddresses: true,
    sharesFiles: true,
    containers,
    get addresses() {
      return processes.addresses;
    },
    prepare: (wanted) => processes.prepare(wanted),
    listenHost: (node) => processes.listenHost(node),
    urlFrom: (node, listener, callee) => processes.urlFrom(node, listener, callee),
    start: (spec) => processes.start(spec),
    run: async (spec) => processes.run?.(spec),
    stop: (node) => of(node).stop(node),
    kill: (node) => of(node).kill(node),
    restart: (node) => of(node).restart(node),
    pause: (node) => of(node).pause(node),
    resume: (node) => of(node).resume(node),
    status: (node) => of(node).status(node),
    isDraining: async (node) => (await of(node).isDraining?.(node)) === true,
    isComputing: async (node) => (await of(node).isComputing?.(node)) === true,
    openStacks: async (node) => of(node).openStacks?.(node),
    collectLog: (node) => containers.collectLog(node),
    openVolumes: async (nodes) => [
      ...((await processes.openVolumes?.(nodes.filter(isProcess))) ?? []),
      ...(nodes.every(isProcess) ? [] : await containers.openVolumes(nodes)),
    ],
    findSqlite: async (nodes) => [
      ...((await processes.findSqlite?.(nodes.filter(isProcess))) ?? []),
      ...(await containers.findSqlite()),
    ],
    onExit: (listener) => onBoth((driver) => driver.onExit(listener)),
    onLost: (listener) => onBoth((driver) => driver.onLost(listener)),
    async dispose() {
      const left = [...(await processes.dispose().catch((error) => [String(error)])), ...(await containers.dispose())];
      if (left.length === 0) options.journal.append({ entry: 'disposed' });
      return left;
    },
  };
}
