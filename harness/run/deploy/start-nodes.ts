/** Starts the nodes of a target. What they send each other passes through proxies. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { NodeAddress, NodePlace, NodeSpec, RunDriver } from '../../../drivers/index.ts';
import type { LinkProtocol, ProxyPlane } from '../../../proxy/index.ts';
import {
  type DeploymentOptions,
  portNumbers,
  type StartCommand,
  type Target,
  type TargetNode,
} from '../../targets/index.ts';
import { type Peers, peersByCaller, peersByName } from './peers.ts';
import { certificateFor, commandToInstall, type IdentityOf, identities, tlsFilesIn } from './tls.ts';

export interface StartOptions {
  readonly target: Target;
  readonly driver: RunDriver;
  readonly plane: ProxyPlane;
  readonly protocols: readonly LinkProtocol[];
  readonly deployment: DeploymentOptions;
}

/** Resolves once these nodes are ready. */
type AwaitReady = (nodes: readonly TargetNode[]) => Promise<void>;

export interface PreparedNodes {
  /** The address at which the harness reaches each node. */
  readonly addresses: ReadonlyMap<string, NodeAddress>;
  readonly identityOf: IdentityOf;
  start(awaitReady: AwaitReady): Promise<void>;
  /** See `NodePlacement`. */
  hostOf(node: string): string;
  /** Starts a node that is down with an empty disk. `joins`: see `DeploymentOptions`. */
  startAnew(node: string, joins: readonly string[]): Promise<void>;
  /**
   * Stops a node and starts it as this version. Resolves with whether its command is another one than for the first
   * version.
   */
  runVersion(node: string, version: string): Promise<boolean>;
}

/** Finds a place for each node, and connects them. */
export async function prepareNodes(options: StartOptions, nodes: readonly TargetNode[]): Promise<PreparedNodes> {
  const { target, driver } = options;
  refuseMissingFiles(target);
  refuseSharedAddresses(target, driver);
  const places = await driver.prepare({
    nodes: nodes.map((node) => {
      const ports = portNumbers(target.ports?.[node.role]);
      return ports === undefined ? node : { ...node, ports };
    }),
    files: target.files,
    asOrdinaryUser: target.ports !== undefined,
  });
  const certificate = await certificateFor(target, driver, nodes, places);
  const identityOf = identities(certificate);
  const peers = await (driver.addresses === undefined ? peersByCaller : peersByName)({
    ...options,
    nodes,
    places,
    identityOf,
  });
  const specOf = commandsIn(places, peers, options, certificate !== undefined);
  const giveCertificate = async (node: TargetNode): Promise<void> => {
    if (certificate === undefined) return;
    if (driver.run === undefined) throw new Error(`the driver ${driver.name} can't give nodes a certificate`);
    await driver.run(specOf(node, (placement) => commandToInstall(certificate, placement)) as NodeSpec);
  };
  /** The versions of nodes that were upgraded. */
  const versions = new Map<string, string>();
  const nodeNamed = (name: string): TargetNode => {
    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  };
  return {
    addresses: new Map([...places].map(([node, { reachedAt }]) => [node, reachedAt])),
    identityOf,
    async start(awaitReady) {
      await startAll(nodes, giveCertificate);
      await startInOrder(options, nodes, specOf, awaitReady);
    },
    hostOf: (node) => peers.hostOf(node),
    async startAnew(name, joins) {
      if (driver.emptyDisk === undefined) throw new Error(`the driver ${driver.name} can't empty the disk of a node`);
      await driver.emptyDisk(name);
      await giveCertificate(nodeNamed(name));
      const deployment = { ...options.deployment, ...defined({ version: versions.get(name) }), joins };
      await startNode(nodeNamed(name), { ...options, deployment }, specOf);
    },
    async runVersion(name, version) {
      const node = nodeNamed(name);
      const commandFor = (deployment: DeploymentOptions): NodeSpec =>
        specOf(node, (placement) => target.start(node, placement, deployment)) as NodeSpec;
      const spec = commandFor({ ...options.deployment, version });
      versions.set(name, version);
      await driver.stop(name);
      await driver.start(spec);
      return JSON.stringify(spec) !== JSON.stringify(commandFor(options.deployment));
    },
  };
}

function refuseMissingFiles({ name, files }: Target): void {
  const missing = files.filter((file) => statSync(file, { throwIfNoEntry: false })?.isFile() !== true);
  if (missing.length === 0) return;
  throw new InfrastructureError(
    'deploy',
    `the target ${name} lists \`files\` that don't exist or are not files: ${missing.map((file) => path.resolve(file)).join(', ')}`,
    'list single files, not directories; relative paths start at the directory where you run the command',
  );
}

/** Nodes with ports of their own also need addresses of their own. */
function refuseSharedAddresses({ name, ports }: Target, { name: driver, givesAddresses }: RunDriver): void {
  if (ports === undefined || givesAddresses === true) return;
  throw new InfrastructureError(
    'deploy',
    `the target ${name} names its \`ports\`, so each node needs an address of its own, which the driver ${driver} can't give here`,
    driver === 'docker' ? 'leave out --network shared' : '--driver local or docker',
  );
}

type SpecOf = (
  node: TargetNode,
  command: (placement: Parameters<Target['start']>[1]) => StartCommand | undefined,
) => NodeSpec | undefined;

/** Tells commands of nodes where they run. */
function commandsIn(
  places: ReadonlyMap<string, NodePlace>,
  peers: Peers,
  { target, driver }: StartOptions,
  hasCertificate: boolean,
): SpecOf {
  return (node, command) => {
    const place = places.get(node.name);
    if (place === undefined) throw new Error(`the ${driver.name} driver has no place for ${node.name}`);
    const placement = {
      ...place,
      ports: place.ports ?? { main: place.port },
      pathOf: (file: string) => {
        // Also rejected when nodes run on this machine. Otherwise the mistake would show only when they first run on
        // another.
        if (!target.files.includes(file))
          throw new Error(`${file} is not among the \`files\` of the target, so it is not copied to the node`);
        return place.pathOf(file);
      },
      peers: (role: string) => peers.of(node.name, role),
      hostOf: (name: string) => peers.hostOf(name),
      ...(hasCertificate ? { tls: tlsFilesIn(place.dataDirectory) } : {}),
    };
    const given = command(placement);
    return given === undefined ? undefined : { ...node, port: place.port, ...given };
  };
}

/** All nodes at once; or one role after the other, if the target prepares its nodes. */
async function startInOrder(
  options: StartOptions,
  nodes: readonly TargetNode[],
  specOf: SpecOf,
  awaitReady: AwaitReady,
): Promise<void> {
  const { target, driver, deployment } = options;
  if (target.prepare === undefined) {
    const specs = nodes.map(
      (node) => specOf(node, (placement) => target.start(node, placement, deployment)) as NodeSpec,
    );
    await startAll(specs, (spec) => driver.start(spec));
    return;
  }
  if (driver.run === undefined) {
    throw new InfrastructureError(
      'deploy',
      `the target ${target.name} has \`prepare\`, which the driver ${driver.name} can't do`,
      '--driver local or docker; or prepare the node in its start command',
    );
  }
  const roles = [...new Set(nodes.map(({ role }) => role))];
  for (const role of roles) {
    const ofRole = nodes.filter((node) => node.role === role);
    await startAll(ofRole, (node) => startNode(node, options, specOf));
    if (role !== roles.at(-1)) await awaitReady(ofRole);
  }
}

/** Prepares one node, if its target says how, and starts it. */
async function startNode(
  node: TargetNode,
  { target, driver, deployment }: StartOptions,
  specOf: SpecOf,
): Promise<void> {
  const preparation = specOf(node, (placement) => target.prepare?.(node, placement, deployment));
  if (preparation !== undefined) await driver.run?.(preparation);
  await driver.start(specOf(node, (placement) => target.start(node, placement, deployment)) as NodeSpec);
}

/**
 * After a failure, waits for the other attempts before it rejects. So no node can start after the run has stopped all
 * others.
 */
async function startAll<Item>(items: readonly Item[], start: (item: Item) => Promise<void>): Promise<void> {
  const attempts = await Promise.allSettled(items.map(start));
  const reasons = attempts.flatMap((attempt): readonly unknown[] =>
    attempt.status === 'rejected' ? [attempt.reason] : [],
  );
  if (reasons.length === 0) return;
  // Usually all nodes fail for the same reason, so the message contains each reason once.
  const messages = [
    ...new Set(reasons.map((reason) => (reason instanceof Error ? reason.message : String(reason)))),
  ].join('; ');
  const advice = reasons.find((reason) => reason instanceof InfrastructureError)?.advice;
  throw new InfrastructureError('deploy', `the target did not deploy: ${messages}`, advice, { cause: reasons[0] });
}
