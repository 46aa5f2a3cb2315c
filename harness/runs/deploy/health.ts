/** Waits until nodes are ready. */
import path from 'node:path';
import { inspect } from 'node:util';
import { adviceOnTime } from '../../../core/util/advice-on-time.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import { isInside } from '../../../drivers/index.ts';
import { type Correction, FailedStart, type TargetNode } from '../../system/index.ts';
import { notRunnable, watchCrashLoops } from './crash-loops.ts';
import { diagnose, untilStuck } from './diagnosis.ts';
import { wrongPlaceOf } from './listeners.ts';
import { collectLog, errorInLog } from './logs.ts';
import { lacksTables, nextStepFor } from './next-step.ts';
import type { DeployOptions } from './options.ts';
import { overtimeFactor, untilIdle } from './overtime.ts';
import type { Readiness } from './readiness.ts';
import type { Stage } from './site.ts';
import { noteWaiting } from './waiting-notes.ts';

const readyPollMs = 50;

export interface Wait {
  readonly readiness: Readiness;
  /** The port at which the harness calls a node. */
  readonly portOf: (node: TargetNode) => number;
  readonly signal: AbortSignal;
  readonly timeoutMs: number;
  readonly stage?: Stage;
}

type Unready = TargetNode & { readonly reason: string; readonly advice: string | undefined };

/** A job counts as ready once it has ended. */
export async function awaitHealth(
  options: DeployOptions,
  nodes: readonly TargetNode[],
  { readiness, portOf, signal, timeoutMs, stage = 'ready' }: Wait,
): Promise<void> {
  const { driver, ends, sleep } = options;
  const waiting = new Map(nodes.map((node) => [node.name, 'no response yet']));
  const dead = new Map<string, string>();
  /** Checks the process too: after a node has exited, another program may respond on its port. */
  const isRunning = async ({ name }: TargetNode): Promise<boolean> => {
    const status = await driver.status(name);
    if (status.state !== 'exited') return true;
    if ('attach' in driver) ends.foundEnded(name, status.exit);
    const exit = ends.of(name);
    if (exit !== undefined) dead.set(name, exit);
    return false;
  };
  const obstacleTo = async (node: TargetNode, deadline: AbortSignal): Promise<string | undefined> => {
    if (ends.isJob(node.name)) return undefined;
    // Each probe gets a signal of its own, because `net.connect` never removes its listener.
    const reason = await withDeadline(deadline, timeoutMs, (own) => readiness(node, stage, own)).catch(messageOf);
    // A probe that the deadline has cut off says less than the one before it.
    if (await isRunning(node)) return reason !== undefined && deadline.aborted ? waiting.get(node.name) : reason;
    const exit = ends.restartedAfter(node.name);
    if (ends.isJob(node.name) || (exit !== undefined && stage === 'started')) return undefined;
    return exit === undefined ? 'it is down' : `it ended with ${exit}, and is started again`;
  };
  const inLoop = watchCrashLoops(options, nodes, timeoutMs);
  const ask = (deadline: AbortSignal): Promise<unknown> =>
    Promise.all(
      nodes.map(async (node) => {
        while (!deadline.aborted && dead.size === 0) {
          const reason = await obstacleTo(node, deadline);
          if (reason === undefined) return void waiting.delete(node.name);
          waiting.set(node.name, reason);
          for (const name of inLoop([...waiting.keys()])) {
            const exit = ends.restartedAfter(name) ?? '';
            const hint = notRunnable.includes(exit)
              ? "its command can't be run"
              : 'if it only waits for another service, raise `readyWithinMs`';
            dead.set(name, `${exit}, ${ends.countOf(name)} times in a row (${hint})`);
          }
          await sleep(readyPollMs, deadline).catch(() => undefined);
        }
      }),
    );
  const explained = (): readonly Unready[] =>
    nodes.flatMap((node) => {
      const reason = waiting.get(node.name);
      if (reason === undefined) return [];
      const wrong = wrongPlaceOf(options, node, portOf(node));
      return [{ ...node, reason: wrong ? `${reason}; ${wrong.reason}` : reason, advice: wrong?.advice }];
    });
  const waited = new AbortController();
  void noteWaiting(
    () =>
      new Map(
        explained().map(({ name, reason, advice }) => [
          name,
          advice === undefined ? reason : `${reason}; if that stays so, ${advice}`,
        ]),
      ),
    options,
    waited.signal,
  );
  // Under load, the time that a node takes to recover is a part of the test. An exploration only needs it to run.
  const hasOvertime = options.awaitsSilent === true && !options.signal.aborted;
  const giveUp = (): void => waited.abort();
  if (hasOvertime)
    void untilIdle(
      options,
      () => [...waiting.keys()],
      timeoutMs,
      AbortSignal.any([waited.signal, options.signal]),
    ).then(giveUp, giveUp);
  const stuck: TargetNode[] = [];
  const watched = ends.isBeforeLoad ? (options.target.project?.application?.roles ?? []) : [];
  for (const node of nodes.filter(({ role }) => watched.includes(role) && options.target.ports?.[role] !== undefined))
    void untilStuck(options, node, timeoutMs, waited.signal).then(
      () => {
        if (!waiting.has(node.name)) return;
        stuck.push(node);
        giveUp();
      },
      () => undefined,
    );
  const longestMs = hasOvertime ? overtimeFactor * timeoutMs : timeoutMs;
  await withDeadline(AbortSignal.any([signal, waited.signal]), longestMs, ask).finally(giveUp);
  signal.throwIfAborted();
  if (stuck.length > 0) throw await failure('the application did not start as planned', stuck, [], options);
  // Nodes that were ready early may have ended by themselves since then. One that the next fault has stopped is not at
  // fault.
  if (dead.size === 0) await Promise.all(nodes.map(isRunning));
  if (dead.size > 0) {
    const exits = [...dead].map(([node, exit]) => `${node} exited with ${exit}`).join('; ');
    throw await failure(
      `the target is not healthy: ${exits}`,
      nodes.filter(({ name }) => dead.has(name)),
      [],
      options,
    );
  }
  if (waiting.size > 0) {
    const unready = explained();
    const reasons = unready.map(({ name, reason }) => `${name} (${reason})`).join(', ');
    const advice = unready.flatMap((node) => node.advice ?? []);
    // More time doesn't help a node that keeps ending.
    const slow = unready.filter(({ name }) => ends.restartedAfter(name) === undefined);
    if (slow.length > 0)
      advice.push(`if ${slow.map(({ name }) => name).join(' or ')} is only slow, ${adviceOnTime(timeoutMs)}`);
    throw await failure(`the target was not healthy after ${timeoutMs / 1000} s: ${reasons}`, unready, advice, options);
  }
}

async function failure(
  message: string,
  failed: readonly TargetNode[],
  advice: readonly string[],
  { driver, runDirectory, lives, target, ends }: DeployOptions,
): Promise<FailedStart> {
  const diagnoses = await Promise.all(
    ends.isBeforeLoad ? failed.map((node) => diagnose({ driver, target }, node)) : [],
  );
  const found = diagnoses.find((one) => one?.correction) ?? diagnoses.find(Boolean);
  await Promise.all(failed.map(({ name }) => collectLog(driver, name)));
  const errors = failed.map((node) => ({ ...node, error: errorInLog(runDirectory, node.name) }));
  const steps = errors.flatMap(({ role, error }) => {
    const isMoved = target.project?.application?.roles.includes(role) && target.ports?.[role] && !isInside(process.env);
    if (isMoved && (error.length === 0 || /EADDRINUSE|in use/i.test(error.join()) || message.includes('ECONNREFUSED')))
      return `without network namespaces, ${role} must listen on $PORT, as with --start 'vite --port $PORT'`;
    const dockerfile = 'prepare' in driver ? lives.get(role)?.dockerfile : undefined;
    if (dockerfile?.givesCommand === true)
      return `${role} runs the command of its Dockerfile, but not its RUN steps: build it here, add --driver docker, or give \`compose\` the option \`commands: { ${inspect(role)}: 'exec …' }\``;
    return nextStepFor(role, error.join('\n'), dockerfile !== undefined) ?? [];
  });
  const logs = [
    ...(found?.advice ? [found.advice] : advice),
    ...new Set(steps),
    `their output is in ${path.join(runDirectory, 'logs')}`,
  ].join('; ');
  const lines = errors.flatMap(({ name, error }) => error.map((line) => `\n  ${name.padEnd(9)} ${line}`));
  const areProcesses = 'prepare' in driver && driver.containers === undefined;
  const otherwise: Correction = lacksTables(lines.join(''))
    ? { lacks: 'migrations' }
    : areProcesses
      ? {
          lacks: 'commands',
          failed: failed.map(({ role }) => role).filter((role) => lives.get(role)?.dockerfile?.givesCommand),
        }
      : {};
  return new FailedStart(
    found === undefined ? message : `${message}; ${found.reason}`,
    lines.length === 0 ? logs : `${logs}; the last lines:${lines.join('')}`,
    found?.correction ?? otherwise,
  );
}
