/**
 * Notices nodes that end by themselves. That is a doubt, with the last output of the node. But a service of a compose
 * file may be a job, or rely on its restart policy while it starts and when a fault hits.
 */
import { NEMESIS } from '../../../core/history/index.ts';
import { lastError } from '../../../core/util/last-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { NodeExit } from '../../../drivers/index.ts';
import type { ServiceLife, TargetNode } from '../../system/index.ts';
import { excuseCrash } from '../gather/excused-crashes.ts';
import type { Remark } from '../remarks.ts';
import type { Run } from '../run.ts';
import { collectLog, lastLogLines, logBytes } from './logs.ts';
import { applyRestartPolicies } from './restart-policy.ts';

export interface NodeEnds {
  /** The exit code or signal of a node that ended by itself, and that nothing starts again; otherwise `undefined`. */
  of(node: string): string | undefined;
  /** The same if its restart policy starts it again, or has done so. */
  restartedAfter(node: string): string | undefined;
  /** How often it has ended, for whatever reason. */
  countOf(node: string): number;
  /** It has ended with 0 before the load, and never runs again. */
  isJob(node: string): boolean;
  /** For a node that may have ended before the run began, so that the driver reports no exit. */
  foundEnded(node: string, exit: string | undefined): void;
  /** This node is about to leave the system. If it then ends by itself, that is expected. */
  mayEnd(node: string): void;
  readonly isBeforeLoad: boolean;
  beginLoad(): void;
  /** If the run waits for its nodes because a fault has just ended, the effects of that fault last as long. */
  whileRecovering(wait: () => Promise<void>): Promise<void>;
  stop(): Promise<void>;
}

export interface Watched extends Pick<Run, 'driver' | 'remarks' | 'directory' | 'activeFaults'> {
  readonly clock: Pick<Run['clock'], 'now' | 'sleep'>;
  readonly recorder: Pick<Run['recorder'], 'operations'>;
  readonly observer: Pick<Run['observer'], 'note'>;
  readonly target: Pick<Run['target'], 'clientRole' | 'ports'>;
}

/** A service may notice only at its next request that a connection is broken. */
const afterFaultNs = 5e9;
/** Enough for a stack trace. What the node printed earlier is not excused. */
const traceBytes = 16 * 1024;
const traceLines = 60;

/** `lives`: by role; empty unless the nodes are the services of a compose file. */
export function watchNodeEnds(
  run: Watched,
  nodes: readonly TargetNode[],
  lives: ReadonlyMap<string, ServiceLife>,
): NodeEnds {
  const { driver, remarks, directory, target } = run;
  const roleOf = (node: string): string => nodes.find(({ name }) => name === node)?.role ?? '';
  const policyOf = (node: string): ServiceLife['restart'] => lives.get(roleOf(node))?.restart;
  const ends = new Map<string, string>();
  const restarted = new Map<string, string>();
  const counts = new Map<string, number>();
  const [leaving, jobs] = [new Set<string>(), new Set<string>()];
  /** The size of each log when its node last ended. */
  const logEnds = new Map<string, number>();
  const collecting: Promise<void>[] = [];
  const faults = watchFaults(run);
  let isBeforeLoad = true;

  const doubt = (node: string, text: string, kind?: Remark['kind']): void =>
    remarks.add({ text, preventsValid: true, logLines: lastLogLines(directory, node), ...(kind && { kind, node }) });
  /** By node and exit. Errors differ in their ids, so a crash loop would otherwise leave a remark for each round. */
  const firstErrors = new Map<string, string>();
  const errorOf = (node: string, exit: string): string => {
    const error =
      exit === '0' ? undefined : lastError(lastLogLines(directory, node, traceLines).map(({ line }) => line));
    const clause = firstErrors.get(`${node} ${exit}`) ?? (error === undefined ? '' : `; its log says: ${error}`);
    firstErrors.set(`${node} ${exit}`, clause);
    return clause;
  };
  const policies = applyRestartPolicies(run, policyOf, (node, exit, error) => {
    restarted.delete(node);
    ends.set(node, exit);
    doubt(node, `${node} ended by itself (${exit}), and could not be started again: ${messageOf(error)}`);
  });
  const looksLikeJob = (node: string, exit: string | undefined): boolean =>
    exit === '0' && lives.has(roleOf(node)) && roleOf(node) !== target.clientRole && !policyOf(node)?.afterSuccess;
  const endLog = (node: string, isExcused: boolean): void => {
    const to = logBytes(directory, node);
    // While compose starts a project, several ends are reported as one.
    const from = Math.max(logEnds.get(node) ?? 0, isBeforeLoad && 'up' in driver ? 0 : to - traceBytes);
    if (isExcused) excuseCrash(directory, { node, from, to });
    logEnds.set(node, to);
  };

  const ended = (node: string, how: NodeExit): void => {
    const { exit, expected } = how;
    const isEffect = isBeforeLoad || faults.haveEffects();
    const restarts = how.restarts === true || ('prepare' in driver && policies.restartsAfter(node, how));
    counts.set(node, (counts.get(node) ?? 0) + 1);
    restarted.delete(node);
    if (leaving.delete(node) || expected) {
      // A fault that kills several nodes can hit one that is already ending because it has lost another.
      if (policyOf(node) !== undefined) collecting.push(collectLog(driver, node).then(() => endLog(node, isEffect)));
    } else if (restarts) {
      restarted.set(node, exit);
      endLog(node, isEffect);
      const when = isBeforeLoad ? 'before the load' : isEffect ? 'under a fault' : 'by itself, without a fault';
      const text = `${node} ended ${when} (${exit}), and its restart policy started it again${errorOf(node, exit)}`;
      if (isEffect) remarks.add({ text, preventsValid: false });
      else doubt(node, text, 'node-restarted');
    } else if (isBeforeLoad && looksLikeJob(node, exit)) {
      jobs.add(node);
      run.observer.note(`${node} has ended with 0, so it was a job`);
    } else {
      const isFirstEnd = counts.get(node) === 1;
      const mayBeJob =
        isFirstEnd && !isEffect && looksLikeJob(node, exit) && target.ports?.[roleOf(node)] === undefined;
      // If a late job ran again after the load, it could wipe what clients have written.
      if (mayBeJob) jobs.add(node);
      else ends.set(node, exit);
      const advice = mayBeJob ? `; if it is a job, the load must wait for it: ready: { ${roleOf(node)}: 'exit' }` : '';
      doubt(node, `${node} ended by itself (${exit})${errorOf(node, exit)}${advice}`, 'node-died');
    }
  };
  const stopListening = driver.onExit(ended);

  return {
    of: (node) => ends.get(node),
    restartedAfter: (node) => restarted.get(node),
    countOf: (node) => counts.get(node) ?? 0,
    isJob: (node) => jobs.has(node),
    foundEnded(node, exit) {
      if (isBeforeLoad && !counts.has(node) && looksLikeJob(node, exit)) jobs.add(node);
    },
    mayEnd: (node) => void leaving.add(node),
    get isBeforeLoad() {
      return isBeforeLoad;
    },
    beginLoad() {
      isBeforeLoad = false;
    },
    whileRecovering: faults.whileRecovering,
    async stop() {
      stopListening();
      await Promise.all([policies.stop(), ...collecting]);
      // The teardown takes their peers away, as a fault does.
      const withPolicy = nodes.filter(({ name }) => policyOf(name) !== undefined);
      await Promise.all(withPolicy.map(({ name }) => collectLog(driver, name)));
      for (const { name: node } of withPolicy)
        excuseCrash(directory, { node, from: logBytes(directory, node), to: Number.MAX_SAFE_INTEGER });
    },
  };
}

function watchFaults({ activeFaults, recorder, clock }: Watched): Pick<NodeEnds, 'whileRecovering'> & {
  haveEffects(): boolean;
} {
  let waits = 0;
  let recoveredAt = Number.NEGATIVE_INFINITY;
  const isRecent = (): boolean => {
    const since = clock.now() - afterFaultNs;
    const last = recorder.operations.findLast(({ process, time }) => process === NEMESIS || time < since);
    return activeFaults.size > 0 || (last !== undefined && last.time >= since);
  };
  return {
    haveEffects: () => waits > 0 || clock.now() - recoveredAt < afterFaultNs || isRecent(),
    async whileRecovering(wait) {
      if (!isRecent()) return wait();
      waits += 1;
      return wait().finally(() => {
        waits -= 1;
        recoveredAt = clock.now();
      });
    },
  };
}
