/** Explains why a process of an application doesn't start, from where it listens and where it was refused. */
import { type Diagnosis, diagnoseRefusals, mainPortOf, type TargetNode } from '../../system/index.ts';
import { listenersOf, mayBeOfServer } from './listeners.ts';
import type { DeployOptions } from './options.ts';

type Options = Pick<DeployOptions, 'driver' | 'target'>;

/** The ports of localhost that the run doesn't have, and that a node has called. Without a node: the test command. */
export async function calledInVain({ driver, target }: Options, node?: string): Promise<readonly number[]> {
  const refused = ('prepare' in driver && (await driver.addresses?.refusedPortsOf?.(node))) || [];
  const hosts = [...(target.project?.hostsOf?.({}).values() ?? [])];
  // Stand-ins and inboxes answer only at 127.0.0.1, and a client may try ::1 first.
  const ofStandIns = hosts.flatMap(({ loopback = [] }) => loopback).filter(({ to }) => target.standIns?.[to]);
  const known = [
    ...hosts.flatMap(({ published }) => published),
    ...ofStandIns,
    ...(target.project?.inboxesOf?.({}) ?? []),
  ];
  // It may have called a sibling before that had opened its port.
  const processes = node === undefined ? [] : (target.project?.application?.processes ?? [node]);
  const open = processes.flatMap((name) => listenersOf({ driver, target }, name));
  return refused.filter((port) => ![...known, ...open].some((one) => one.port === port));
}

export async function missingServerOf(options: Options, { name, role }: TargetNode): Promise<Diagnosis | undefined> {
  const application = options.target.project?.application;
  if (!application?.roles.includes(role)) return undefined;
  const found = diagnoseRefusals(await calledInVain(options, name), application.absent ?? []);
  if (found === undefined) return undefined;
  const { reason, correction } = found;
  return { ...found, reason: `${name} ${reason}`, ...(correction && { correction: { ...correction, role } }) };
}

function wrongPortOf(options: Options, { name, role }: TargetNode): Diagnosis | undefined {
  const { project, ports } = options.target;
  const expected = mainPortOf(ports?.[role])?.port;
  if (expected === undefined || !project?.application?.roles.includes(role)) return undefined;
  const open = new Set(listenersOf(options, name).map(({ port }) => port));
  const others = [...open].filter(mayBeOfServer).sort((a, b) => a - b);
  if (open.has(expected) || others.length === 0) return undefined;
  return {
    reason: `${name} listens on port ${others.join(' and ')}, not on ${expected}`,
    advice: `begin its command with the port that your tests call, as in PORT=${others[0]}`,
    correction: { role, variables: { PORT: String(others[0]) }, isSure: others.length === 1 },
  };
}

export const diagnose = async (options: Options, node: TargetNode): Promise<Diagnosis | undefined> =>
  wrongPortOf(options, node) ?? (await missingServerOf(options, node));

const sampleMs = 250;
/** An idle process wakes up too, so one busy sample only takes back a few idle ones. */
const busyWeight = 4;
/** Shares of the time for a start. A port that the user has named may well open after another. */
const patience = { usual: 1 / 18, forNamedPort: 1 / 3 };

/**
 * Resolves once there is a correction, and the node has ended or become idle, so that more time wouldn't help. Rejects
 * when the signal aborts.
 */
export async function untilStuck(
  options: Options & Pick<DeployOptions, 'ends' | 'sleep'>,
  node: TargetNode,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<void> {
  const { driver, target, ends, sleep } = options;
  const isGuess = node.role === target.clientRole && target.project?.application?.isPortGuessed === true;
  let [idleMs, endCount] = [0, 0];
  let before: string | undefined;
  for (;;) {
    await sleep(sampleMs, signal);
    const wrong = wrongPortOf(options, node)?.reason;
    const isBusy = await driver.isComputing?.(node.name);
    idleMs = wrong === before ? Math.max(0, idleMs + sampleMs * (isBusy ? -busyWeight : 1)) : 0;
    before = wrong;
    const hasEnded = ends.countOf(node.name) > endCount;
    endCount = ends.countOf(node.name);
    const share = wrong === undefined || isGuess ? patience.usual : patience.forNamedPort;
    if (!hasEnded && idleMs < share * timeoutMs) continue;
    if (wrong !== undefined && !hasEnded) return;
    const correction = (await missingServerOf(options, node))?.correction;
    // The user may have left out a service because the application can do without it.
    if (correction !== undefined && (hasEnded || correction.needed?.length === 0)) return;
    idleMs = 0;
  }
}
