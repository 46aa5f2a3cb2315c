/** Tells whether one node is ready: by its port or its log, by its health check, or by its first connection. */
import { once } from 'node:events';
import { adviceOnTime } from '../../../core/util/advice-on-time.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { httpUrl } from '../../../core/util/http-url.ts';
import type { NodeStatus } from '../../../drivers/index.ts';
import { type HealthCheck, isReady, type TargetNode } from '../../system/index.ts';
import { watchBusyStart } from './busy-start.ts';
import { watchClosedPorts } from './closed-ports.ts';
import { listenersOf, openPortOf } from './listeners.ts';
import { collectLog, watchLog } from './logs.ts';
import type { DeployOptions } from './options.ts';
import { nowhere, type Site, type Stage } from './site.ts';

/** Resolves with the reason why the node is not ready, or rejects with it. `undefined`: it is, if it still runs. */
export type Readiness = (node: TargetNode, stage: Stage, signal: AbortSignal) => Promise<string | undefined>;

/** A worker subscribes to its queue right after it has connected. */
const afterConnectionMs = 1000;
const withoutSignMs = 10_000;
/** Commands and the logs of containers cost more than a request. */
const slowPollMs = 200;
/** What shells, Node.js and Python print if a program or script is only in the image. */
const notHere =
  /^\S*sh: .*(?:: (?:command )?not found$|cannot open )|Cannot find module|can't open file|No module named/m;

/** What is known of one process of a node. */
interface Progress {
  readonly ends: number;
  hasMatched?: boolean;
  hasPassedCheck?: boolean;
  runsSinceMs?: number;
  connectedAtMs?: number;
  isStarting?: () => Promise<boolean>;
}

export function createReadiness(
  options: DeployOptions,
  urls: ReadonlyMap<string, string>,
  site: Pick<Site, 'listeningPortsOf'>,
): Readiness {
  const { target, driver, plane, ends, lives, runDirectory, sleep, remark } = options;
  const progresses = new Map<string, Progress>();
  const logs = new Map<string, () => Promise<boolean>>();
  const uncheckable = new Set<string>();
  const servers = new Set<string>();
  /** At a port that nothing lists. */
  const listening = new Set<string>();

  const progressOf = (name: string): Progress => {
    const known = progresses.get(name);
    const progress = known?.ends === ends.countOf(name) ? known : { ends: ends.countOf(name) };
    progresses.set(name, progress);
    return progress;
  };

  const byLog = async (name: string, pattern: RegExp, signal: AbortSignal): Promise<string | undefined> => {
    const progress = progressOf(name);
    if (progress.hasMatched) return undefined;
    const hasNewMatch = logs.get(name) ?? watchLog(runDirectory, name, pattern);
    logs.set(name, hasNewMatch);
    await collectLog(driver, name);
    if (await hasNewMatch()) progress.hasMatched = true;
    else await sleep(slowPollMs, signal).catch(() => undefined);
    return progress.hasMatched ? undefined : `its log has no line that matches ${pattern}`;
  };

  const byCommand = async (name: string, check: HealthCheck, signal: AbortSignal): Promise<string | undefined> => {
    const result = await withDeadline(signal, check.timeoutMs, async (deadline) =>
      'prepare' in driver ? driver.exec?.(name, check.argv, deadline) : undefined,
    );
    if (result?.exit === '0') return undefined;
    const { exit = '127', output = '' } = result ?? {};
    const lines = output.trim().split('\n');
    if (exit === '126' || exit === '127' || notHere.test(output)) {
      uncheckable.add(name);
      const cause = lines.find((line) => notHere.test(line)) ?? (lines.at(-1) || 'a program for it was not found');
      remark(`the health check of ${name} can't run on this machine, so it counts as having none: ${cause}`);
    }
    await sleep(slowPollMs, signal).catch(() => undefined);
    return `its health check ended with ${exit}${output.trim() === '' ? '' : `: ${lines.at(-1)}`}`;
  };

  const byEngine = async (name: string, { health }: NodeStatus, signal: AbortSignal): Promise<string | undefined> => {
    const progress = progressOf(name);
    if (health === 'healthy' || (health === 'starting' && progress.hasPassedCheck)) return undefined;
    const engine = 'up' in driver ? driver : 'prepare' in driver ? driver.containers : undefined;
    if (engine?.passesHealthCheck !== undefined && !signal.aborted) {
      progress.hasPassedCheck = await Promise.race([
        engine.passesHealthCheck(name),
        once(signal, 'abort').then(() => false),
      ]);
      if (progress.hasPassedCheck) return undefined;
      await sleep(slowPollMs, signal).catch(() => undefined);
    }
    return `its health check says: ${health}`;
  };

  const byWaiting = async (
    name: string,
    { state }: NodeStatus,
    patienceMs = withoutSignMs,
  ): Promise<string | undefined> => {
    // Later the load goes on anyway; and containers that ran before the run have had their time.
    if (!(ends.isBeforeLoad || options.awaitsSilent) || 'attach' in driver) return undefined;
    if (state !== 'running') return 'it is down';
    const [progress, nowMs] = [progressOf(name), options.now() / 1e6];
    progress.runsSinceMs ??= nowMs;
    if (plane.hasCalled(name)) {
      progress.connectedAtMs ??= nowMs;
      return nowMs - progress.connectedAtMs < afterConnectionMs ? 'it has just connected' : undefined;
    }
    // It must end before the wait for all nodes does.
    const longestMs = options.awaitsSilent ? 0.9 * options.healthyMs : Math.min(patienceMs, options.healthyMs / 2);
    const runsForMs = nowMs - progress.runsSinceMs;
    const mayListen = listening.has(name) || runsForMs >= Math.min(afterConnectionMs, longestMs);
    const port = mayListen ? (openPortOf(options, name) ?? (await site.listeningPortsOf?.(name))?.[0]) : undefined;
    if (port === undefined && runsForMs < longestMs) {
      if (mayListen) await sleep(slowPollMs, options.signal).catch(() => undefined);
      return 'it lists no port, and has not connected to another service';
    }
    // A node that listens may be a server that needs no other service. If no node calls it, the explorer asks the user.
    if (port !== undefined) {
      listening.add(name);
      options.onlyListening?.add(name);
      return undefined;
    }
    const advice = [
      'list its port (`expose` in a compose file)',
      'or give `ready` a pattern of its log',
      ...(options.awaitsSilent ? [`or, if it is only slow, ${adviceOnTime(options.healthyMs)}`] : []),
    ];
    remark(
      `${name} lists no port and connected to no service, so it counted as ready after ${longestMs / 1000} s; ${advice.join(', ')}`,
      { kind: 'node-silent', node: name },
    );
    return undefined;
  };

  /**
   * The image of a database exposes its port. But so does that of a worker, if a server has the same. `expectedMs`: the
   * node is probably a server, which connects to its database before it listens, so for this long only the port counts.
   */
  const byExposedPort = async (
    node: TargetNode,
    status: NodeStatus,
    signal: AbortSignal,
    expectedMs = 0,
  ): Promise<string | undefined> => {
    const { name, role } = node;
    if (await isReady(urls.get(name) ?? '', 'tcp', signal).catch(() => false)) return void servers.add(name);
    if (servers.has(name)) return 'its port is closed';
    const [progress, nowMs] = [progressOf(name), options.now() / 1e6];
    if (status.state === 'running') progress.runsSinceMs ??= nowMs;
    const isEarly = nowMs - (progress.runsSinceMs ?? nowMs) < Math.min(expectedMs, options.healthyMs / 2);
    progress.isStarting ??= watchBusyStart(options, name);
    if (ends.isBeforeLoad && ((await progress.isStarting()) || isEarly))
      return `it doesn't listen on port ${new URL(urls.get(name) ?? '').port || 80}`;
    // `refuseUnlistedPort` then names the port.
    if (ends.isBeforeLoad && role === target.clientRole && listenersOf(options, name).length > 0) return undefined;
    return byWaiting(name, status, 'up' in driver ? Number.POSITIVE_INFINITY : withoutSignMs);
  };

  const { mayStayClosed, workers } = watchClosedPorts(options);
  const responds = async (node: TargetNode, isByPort: boolean, signal: AbortSignal): Promise<boolean> => {
    const url = urls.get(node.name) ?? '';
    try {
      return await target.ready(node, url, signal);
    } catch (error) {
      if (isByPort && (await mayStayClosed(node, Number(new URL(url).port || 80), signal))) return true;
      throw error;
    }
  };

  const isAwaitedToEnd = (role: string): boolean =>
    [...lives.values()].some(({ dependsOn }) => dependsOn.get(role) === 'service_completed_successfully');

  return async (node, stage, signal) => {
    const { name, role } = node;
    const sign = target.signOf?.(role);
    if (sign === 'exit' || isAwaitedToEnd(role))
      return stage === 'started' ? undefined : 'it is a job, and has not ended';
    // It may be failing for lack of a service that starts after it.
    if (stage === 'started' && ends.restartedAfter(name) !== undefined) return undefined;
    if (sign instanceof RegExp) {
      const reason = await byLog(name, sign, signal);
      if (reason !== undefined) return reason;
    } else if (!(await responds(node, sign === undefined, signal))) return 'it responds that it is not ready';
    const life = lives.get(role);
    if (stage === 'started' || life === undefined) return undefined;
    const status = await driver.status(name);
    if (status.health !== undefined) return byEngine(name, status, signal);
    if (sign !== undefined) return undefined;
    if (life.healthCheck !== undefined && 'prepare' in driver && !uncheckable.has(name))
      return byCommand(name, life.healthCheck, signal);
    if (target.ports?.[role] !== undefined) return workers.has(name) ? byWaiting(name, status) : undefined;
    if ('up' in driver && urls.get(name) !== httpUrl(nowhere)) return byExposedPort(node, status, signal);
    if (!('prepare' in driver) || driver.addresses === undefined) return byWaiting(name, status);
    const { ports: [port] = [], givesCommand = false } = life.dockerfile ?? {};
    if (role === target.clientRole)
      return byExposedPort(node, status, signal, port === undefined ? withoutSignMs : Number.POSITIVE_INFINITY);
    return port === undefined
      ? byWaiting(name, status)
      : byExposedPort(node, status, signal, givesCommand ? withoutSignMs : 0);
  };
}
