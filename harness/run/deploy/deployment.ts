/**
 * Connects the harness's clients to the nodes of a target. The driver starts the nodes, or finds them when they already
 * run.
 */
import path from 'node:path';
import { withDeadline } from '../../../core/util/deadline.ts';
import { defined } from '../../../core/util/defined.ts';
import { httpUrl } from '../../../core/util/http-url.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { AttachedDriver, NodeAddress, Preparation, RunDriver } from '../../../drivers/index.ts';
import type { ChangingMembers } from '../../../nemesis/index.ts';
import type { LinkProtocol, ListenOn, ProxyPlane } from '../../../proxy/index.ts';
import {
  type DeploymentOptions,
  mainPortOf,
  type Port,
  portNumbers,
  type Target,
  type TargetNode,
} from '../../targets/index.ts';
import { changeMembers } from './membership.ts';
import { lastLogLines } from './node-ends.ts';
import { leadThroughProxies } from './peers.ts';
import { prepareNodes } from './start-nodes.ts';
import { type IdentityOf, identities } from './tls.ts';
import { trustNodes } from './trust.ts';
import { noteWaiting } from './waiting-notes.ts';

/** Nodes that are away, because a fault let them leave the system, are not among the nodes, replicas and addresses. */
export interface Deployment {
  readonly nodes: readonly TargetNode[];
  /** Names of the nodes that store the data. */
  readonly replicas: readonly string[];
  /** URLs that lead directly to each node, past the proxies. Only for probes. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The nodes that clients send requests to, with URLs that lead through proxies. */
  readonly clientUrls: readonly { readonly node: string; readonly url: string }[];
  /** See `TargetProbe`. */
  runVersion(node: string, version: string): Promise<boolean>;
  /** See `TargetProbe`. */
  readonly membership?: ChangingMembers;
  /**
   * Resolves once every node runs and is ready. Rejects with an `InfrastructureError` that names the nodes that are not
   * ready. It waits for a node that a fault took down, but not for a node that ended by itself.
   */
  healthy(signal: AbortSignal, timeoutMs: number): Promise<void>;
}

export interface DeployOptions {
  readonly target: Target;
  readonly driver: RunDriver | AttachedDriver;
  readonly plane: ProxyPlane;
  /** What the ports of nodes can speak. */
  readonly protocols: readonly LinkProtocol[];
  readonly runDirectory: string;
  readonly deployment: DeploymentOptions;
  /** A fault of this run acts on what nodes send each other. */
  readonly actsOnCalls: boolean;
  readonly signal: AbortSignal;
  /** How long nodes have to become ready when others wait for them. */
  readonly healthyMs: number;
  /** The exit code or signal of a node that ended by itself; otherwise `undefined`. */
  readonly endedByItself: (node: string) => string | undefined;
  /** See `NodeEnds`. */
  readonly mayEnd: (node: string) => void;
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
  readonly note: (message: string) => void;
  readonly atEnd: (stop: () => void) => void;
}

/** The name of the caller on links from the harness's own clients. */
const clientCaller = 'client';
const readyPollMs = 50;

export async function deploy(options: DeployOptions): Promise<Deployment> {
  const { target, driver, plane, deployment } = options;
  const nodes = target.nodes(deployment);
  const ofRole = (role: string): readonly TargetNode[] => nodes.filter((node) => node.role === role);
  const prepared = 'attach' in driver ? undefined : await prepareNodes({ ...options, driver }, nodes);
  const attached = 'attach' in driver ? await driver.attach(nodes.map((node) => withPorts(node, target))) : undefined;
  const identityOf = prepared?.identityOf ?? identities();
  if ('attach' in driver && options.actsOnCalls) await leadThroughProxies(driver, { ...options, nodes, identityOf });
  const addressOf = ({ name }: TargetNode): NodeAddress => {
    const address = (prepared?.addresses ?? attached)?.get(name);
    if (address === undefined) throw new Error(`the driver returned no address for ${name}`);
    return address;
  };
  const urlOf = (node: TargetNode): string =>
    httpUrl(addressOf(node)).replace(/^http/, hasTls(mainPortOf(target.ports?.[node.role])) ? 'https' : 'http');
  const urls = new Map(nodes.map((node) => [node.name, urlOf(node)]));
  options.atEnd(trustNodes(urls.values()));
  await prepared?.start((first) => awaitHealth(options, first, urls, options.signal, options.healthyMs));
  const clientUrls: { node: string; url: string }[] = [];
  for (const node of ofRole(target.clientRole)) {
    const { url } = await plane.openEdge(
      { from: clientCaller, to: node.name },
      addressOf(node),
      clientLinkTo(mainPortOf(target.ports?.[node.role]), options, identityOf),
    );
    clientUrls.push({ node: node.name, url });
  }
  const away = new Set<string>();
  const present = (): readonly TargetNode[] => nodes.filter(({ name }) => !away.has(name));
  const { membership } = target;
  const awaitReady = (wanted: readonly TargetNode[], signal: AbortSignal): Promise<void> =>
    awaitHealth(options, wanted, urls, signal, options.healthyMs);
  return {
    get nodes() {
      return present();
    },
    get replicas() {
      return present().flatMap(({ name, role }) => (role === target.replicaRole ? [name] : []));
    },
    get addresses() {
      return new Map([...urls].filter(([name]) => !away.has(name)));
    },
    clientUrls,
    ...(membership === undefined || prepared === undefined
      ? {}
      : {
          membership: changeMembers({
            ...options,
            target: { ...target, membership },
            prepared,
            nodes,
            urls,
            away,
            awaitReady,
          }),
        }),
    runVersion:
      prepared?.runVersion ??
      (() => Promise.reject(new Error('the harness did not start these nodes, so it cannot start another version'))),
    healthy: (signal, timeoutMs) => awaitHealth(options, present(), urls, signal, timeoutMs),
  };
}

function withPorts(node: TargetNode, { ports }: Target): Preparation['nodes'][number] {
  return ports === undefined ? node : { ...node, ports: portNumbers(ports[node.role]) ?? {} };
}

function hasTls(port: Port | undefined): boolean {
  return (port?.tls ?? false) !== false;
}

/** The proxy adds TLS for clients that speak without, so their requests can be read without the server's key. */
function clientLinkTo(port: Port | undefined, { protocols }: DeployOptions, identityOf: IdentityOf): ListenOn {
  return {
    ...defined({ protocol: protocols.find(({ name }) => name === port?.protocol) }),
    tls: { encrypts: hasTls(port), ...defined({ identity: identityOf(port ?? {}) }) },
  };
}

async function awaitHealth(
  options: DeployOptions,
  nodes: readonly TargetNode[],
  addresses: ReadonlyMap<string, string>,
  signal: AbortSignal,
  timeoutMs: number,
): Promise<void> {
  const { target, driver, endedByItself, runDirectory, sleep } = options;
  const waiting = new Map(nodes.map((node) => [node.name, 'no response yet']));
  const dead = new Map<string, string>();
  /** Checks the process too: after a node has exited, another program may respond on its port. */
  const isRunning = async ({ name }: TargetNode): Promise<boolean> => {
    if ((await driver.status(name)).state !== 'exited') return true;
    const exit = endedByItself(name);
    if (exit !== undefined) dead.set(name, exit);
    waiting.set(name, 'it is down');
    return false;
  };
  const ask = (deadline: AbortSignal): Promise<unknown> =>
    Promise.all(
      nodes.map(async (node) => {
        while (!deadline.aborted && dead.size === 0) {
          try {
            const isReady = await target.ready(node, addresses.get(node.name) ?? '', deadline);
            waiting.set(node.name, 'it responds that it is not ready');
            if ((await isRunning(node)) && isReady) {
              waiting.delete(node.name);
              return;
            }
          } catch (error) {
            waiting.set(node.name, messageOf(error));
            await isRunning(node);
          }
          await sleep(readyPollMs, deadline).catch(() => undefined);
        }
      }),
    );
  const waited = new AbortController();
  void noteWaiting(waiting, options, waited.signal);
  await withDeadline(signal, timeoutMs, ask).finally(() => waited.abort());
  signal.throwIfAborted();
  const unready = [...waiting];
  // Nodes that were ready early may have ended by themselves since then. One that the next fault has stopped is not at
  // fault.
  if (dead.size === 0) await Promise.all(nodes.map(isRunning));
  const logs = `their output is in ${path.join(runDirectory, 'logs')}`;
  if (dead.size > 0) {
    const ends = [...dead].map(([node, exit]) => `${node} exited with ${exit}`).join('; ');
    const lastLines = [...dead.keys()].flatMap((node) =>
      lastLogLines(runDirectory, node).map(({ line }) => `\n  ${node.padEnd(9)} ${line}`),
    );
    const advice = lastLines.length === 0 ? logs : `${logs}; the last lines:${lastLines.join('')}`;
    throw new InfrastructureError('deploy', `the target is not healthy: ${ends}`, advice);
  }
  if (unready.length > 0) {
    const reasons = unready.map(([node, reason]) => `${node} (${reason})`).join(', ');
    throw new InfrastructureError('deploy', `the target was not healthy after ${timeoutMs / 1000} s: ${reasons}`, logs);
  }
}
