/** Tells the user where a node really listens, if that is not where the harness calls it. */
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { NodeAddress } from '../../../drivers/index.ts';
import { mainPortOf, portsByName, type TargetNode } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';

type Options = Pick<DeployOptions, 'driver' | 'target' | 'lives'>;

interface WrongPlace {
  /** Such as `it listens on port 8082, not on 8080`. */
  readonly reason: string;
  /** With the line to paste. */
  readonly advice: string;
}

/** In the network of an application, the harness itself listens at the ports of other nodes. */
export function listenersOf({ driver, target }: Omit<Options, 'lives'>, node: string): readonly NodeAddress[] {
  const all = ('prepare' in driver && driver.addresses?.listenersOf?.(node)) || [];
  if (target.project?.application === undefined) return all;
  const hosts = target.project.hostsOf?.({});
  const { loopback = [] } = hosts?.get(node) ?? {};
  const lent = loopback.filter(({ to }) => to !== node && hosts?.has(to));
  return all.filter((one) => !lent.some(({ port }) => port === one.port));
}

/** Linux chooses ports from here on, as for the workers of a build tool. */
const firstEphemeral = 32_768;
/** The debuggers of Java, Python and Node.js, and the hot reloading of Vite. */
const toolPorts: readonly number[] = [5005, 5678, 9229, 24_678];

export const isToolPort = (port: number): boolean => toolPorts.includes(port);

export const listedPortsOf = ({ target }: Pick<Options, 'target'>, role: string): readonly number[] =>
  Object.values(portsByName(target.ports?.[role] ?? {})).map(({ port }) => port);

export const mayBeOfServer = (port: number): boolean => port < firstEphemeral && !toolPorts.includes(port);

const isOpen = ({ host }: NodeAddress): boolean => host !== '127.0.0.1';

/** The lowest port that others can reach: those that a runtime chooses by itself, as for Erlang's peers, are high. */
export function openPortOf(options: Options, node: string): number | undefined {
  const sharesLocalhost = options.target.project?.application?.processes.includes(node);
  return listenersOf(options, node)
    .filter((one) => isOpen(one) || (sharesLocalhost && !toolPorts.includes(one.port)))
    .map(({ port }) => port)
    .sort((a, b) => a - b)[0];
}

/** Where a service without a Dockerfile is called. */
const usualPort = 8080;

/**
 * If a service has not opened `port`, this is the next that it lists and has opened. If it lists none, it is the next
 * guess, because `EXPOSE` is only documentation, and may be out of date.
 */
export function otherPortOf(options: Options, { name, role }: TargetNode, port: number): number | undefined {
  const exposed = options.lives.get(role)?.dockerfile?.ports ?? [];
  const isListed = options.target.ports?.[role] !== undefined;
  if (isListed ? !options.lives.has(role) : exposed.length === 0) return undefined;
  const listeners = listenersOf(options, name);
  if (listeners.some((one) => one.port === port)) return undefined;
  const others = isListed ? listedPortsOf(options, role).filter(mayBeOfServer) : [usualPort, ...exposed];
  return others.find((guess) => listeners.some((one) => one.port === guess && isOpen(one)));
}

/** `undefined` if the node listens at `port`, or nowhere. */
export function wrongPlaceOf(options: Options, { name, role }: TargetNode, port: number): WrongPlace | undefined {
  const listeners = listenersOf(options, name);
  const atPort = listeners.filter((one) => one.port === port);
  if (listeners.length === 0 || atPort.some(isOpen)) return undefined;
  if (options.target.project?.hostsOf?.({}).get(name)?.loopback !== undefined) {
    const lowest = Math.min(...listeners.map((one) => one.port));
    const advice = `begin its command with that port, as in --start 'PORT=${lowest} npm run dev'`;
    const isWrong = atPort.length === 0 && options.target.ports?.[role] !== undefined;
    return isWrong ? { reason: `it listens on port ${lowest}, not on ${port}`, advice } : undefined;
  }
  // A service with a protocol is a server that the harness has set up. RabbitMQ opens other ports before its main one.
  if (options.lives.has(role) && mainPortOf(options.target.ports?.[role])?.protocol !== undefined) return undefined;
  const relevant = [atPort, listeners.filter(isOpen), listeners].find(({ length }) => length > 0) ?? [];
  const ports = [...new Set(relevant.map((one) => one.port))].sort((a, b) => a - b);
  const [real] = ports;
  const isListed = options.target.ports?.[role] !== undefined;
  const isService = options.lives.has(role);
  const isCalled = isListed || role === options.target.clientRole;
  // A worker may listen for a debugger.
  if (!isCalled && !relevant.some(isOpen)) return undefined;
  const list = !isService
    ? `give the target \`ports: { ${role}: { port: ${real} } }\``
    : isListed
      ? `in the compose file, replace ${port} by ${real} in the \`ports\` or \`expose\` of ${role}, as in \`expose: [${real}]\``
      : `add \`expose: [${real}]\` to ${role} in the compose file`;
  if (relevant.some(isOpen))
    return { reason: `it listens on port ${ports.join(' and ')}${isCalled ? `, not on ${port}` : ''}`, advice: list };
  const hint = isService ? ' (if its image does that with a variable, add it to `environment`)' : '';
  return {
    reason: `it listens only on localhost:${ports.join(' and ')}, which no other host can reach`,
    advice: `make ${name} listen on 0.0.0.0:${real}${hint}${real === port ? '' : `, and ${list}`}`,
  };
}

/** Readiness doesn't show a wrong port if the target lists none, and clients would only get no answer. */
export function refuseUnlistedPort(
  options: Options & Pick<DeployOptions, 'remark'>,
  node: TargetNode,
  port: number,
): void {
  if (!options.lives.has(node.role) || options.target.ports?.[node.role] !== undefined) return;
  const { driver, remark } = options;
  if ('prepare' in driver && driver.addresses?.listenersOf?.(node.name).length === 0)
    remark(
      `${node.name} lists no port and doesn't listen yet, but clients call it at ${port}; add its port to the compose file, as in \`expose: [${port}]\`, and the run waits for it`,
    );
  const wrong = wrongPlaceOf(options, node, port);
  if (wrong !== undefined)
    throw new InfrastructureError(
      'deploy',
      `clients can't call ${node.name}, which lists no port: ${wrong.reason}`,
      wrong.advice,
    );
}
