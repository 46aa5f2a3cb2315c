/** Starts the nodes of a target. What they send each other passes through proxies. */

import { statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { rootCertificates } from 'node:tls';
import { type Outside, trusting } from '../../../core/contracts/outside.ts';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { NodeAddress, NodePlace, NodePorts, NodeSpec, Preparation, RunDriver } from '../../../drivers/index.ts';
import { isInside } from '../../../drivers/index.ts';
import {
  type DeploymentOptions,
  portNumbers,
  type Target,
  type TargetNode,
  trustInPython,
} from '../../system/index.ts';
import { runFiles } from '../stored/files.ts';
import { placeContainers } from './containers.ts';
import { withHooks } from './hook-folders.ts';
import type { DeployOptions } from './options.ts';
import { openPeers, type Peers, resolvesOutsideNames } from './peers.ts';
import { startAroundPreparation } from './prepare-stores.ts';
import { publishAtIpv6, publishPorts } from './published-ports.ts';
import { withQuickJvm } from './quick-jvm.ts';
import { watchSiblingPorts } from './sibling-ports.ts';
import type { Site } from './site.ts';
import { deployStandIns, outsideOf } from './stand-ins.ts';
import { type SpecOf, startAll, startInOrder, startNode } from './start-in-order.ts';
import type { CalleeAt } from './store-ports.ts';
import { asksForCertificate, certificateFor, commandToInstall, identities, tlsFilesIn } from './tls.ts';
import { type SharedMachine, shareMachine } from './unfenced/index.ts';

type StartOptions = DeployOptions & { readonly driver: RunDriver };

export interface PreparedNodes extends Site {
  /** See `NodePlacement`. */
  hostOf(node: string): string;
  /** The harness calls this node at another address from now on. */
  callAt(node: string, address: NodeAddress): void;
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
  const isUnfenced = target.project?.application !== undefined && !isInside(process.env);
  if (!isUnfenced && target.project?.application?.mayReach.length)
    options.remark('--may-reach has no effect here: in network namespaces, the application reaches only the run');
  const services = servicesOf(options);
  const outside = outsideOf(options);
  const portsOf = (role: string): NodePorts | undefined => {
    const port = options.lives.get(role)?.dockerfile?.ports[0];
    return portNumbers(target.ports?.[role] ?? (port === undefined ? undefined : { port }));
  };
  const ofDriver = await driver.prepare({
    nodes: nodes.map((node) => {
      const ports = portsOf(node.role);
      return ports === undefined || isUnfenced ? node : { ...node, ports };
    }),
    files: target.files,
    asOrdinaryUser: target.ports !== undefined && !isUnfenced,
    outside,
    services: isUnfenced && services ? { ...services, files: { ...services.files, arePrivate: false } } : services,
    remark: options.remark,
  });
  const containers = await placeContainers(options, nodes, ofDriver);
  const places = new Map([...(isUnfenced ? atLocalhost(ofDriver) : ofDriver), ...containers]);
  const servesHttps = outside.standIns.length > 0 && (isUnfenced || resolvesOutsideNames(driver));
  const installs = asksForCertificate(target) || (servesHttps && driver.sharesFiles !== true);
  const certificate = installs || servesHttps ? await certificateFor(target, driver, nodes, places) : undefined;
  const sharedCa = path.resolve(options.runDirectory, runFiles.ca);
  // The file replaces the usual authorities, which the hosts of `mayReach` need.
  if (certificate !== undefined && !installs)
    writeFileSync(sharedCa, [certificate.ca, ...(isUnfenced ? rootCertificates : [])].join('\n'));
  const identityOf = identities(certificate);
  const placed = { ...options, nodes, places, identityOf };
  // First, so that no proxy takes one of their numbers by chance.
  if (services !== undefined) await publishPorts(services.hosts, placed);
  const addresses = new Map([...places].map(([node, { reachedAt }]) => [node, reachedAt]));
  const calleeOf = ({ name, role }: TargetNode) =>
    services !== undefined && portsOf(role) === undefined ? undefined : addresses.get(name);
  const standIns = await deployStandIns(options, { nodes, certificate, identityOf, calleeOf });
  const unfenced = isUnfenced ? await shareMachine(placed, standIns) : undefined;
  const peers = unfenced ?? (await openPeers(placed, standIns));
  if (services !== undefined) await publishAtIpv6(services.hosts, placed);
  const asGiven = commandsIn(places, peers, options, installs);
  const hasStripe =
    servesHttps &&
    !installs &&
    Object.values(target.standIns ?? {}).some(({ dialect }) => dialect?.provider === 'stripe');
  const inPython = hasStripe ? trustInPython(path.resolve(options.runDirectory, 'python')) : undefined;
  const trusted = servesHttps ? trustingStandIns(asGiven, sharedCa, outside, inPython) : asGiven;
  const specOf = withQuickJvm(withHooks(trusted, options, nodes), options);
  if (!servesHttps) refuseUncalledStandIns(options, nodes, specOf);
  const giveCertificate = async (node: TargetNode): Promise<void> => {
    if (certificate === undefined || !installs) return;
    if (driver.run === undefined) throw new Error(`the driver ${driver.name} can't give nodes a certificate`);
    await driver.run(asGiven(node, (placement) => commandToInstall(certificate, placement)) as NodeSpec);
  };
  /** The versions of nodes that were upgraded. */
  const versions = new Map<string, string>();
  const nodeNamed = (name: string): TargetNode => {
    const node = nodes.find((candidate) => candidate.name === name);
    if (node === undefined) throw new Error(`there is no node ${name}`);
    return node;
  };
  return {
    addresses,
    callAt: (node, address) => void addresses.set(node, address),
    identityOf,
    standIns,
    unfenced,
    shareOpenPorts: watchSiblingPorts(placed),
    calleeOf: (node) => places.get(node)?.relayed?.calleeAt(places.get(node)?.port ?? 0),
    listeningPortsOf: async (node) => (await places.get(node)?.relayed?.listeningPorts()) ?? [],
    async start(awaitReady) {
      if (containers.size > 0) await driver.containers?.up(options.signal, options.healthyMs);
      await startAll(nodes, giveCertificate);
      const calleeAt: CalleeAt = (node, port) => ({ host: places.get(node)?.host ?? '', port });
      await startAroundPreparation(options, nodes, awaitReady, calleeAt, (some) =>
        startInOrder(options, some, specOf, awaitReady, (node) => containers.has(node)),
      );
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

/** On macOS, a development server that is told `localhost` listens only on `::1`. */
const atLocalhost = (places: ReadonlyMap<string, NodePlace>): ReadonlyMap<string, NodePlace> =>
  new Map([...places].map(([node, place]) => [node, { ...place, reachedAt: { host: 'localhost', port: place.port } }]));

function servicesOf({ target: { project }, deployment, runsDirectory }: StartOptions): Preparation['services'] {
  const { targetOptions = {} } = deployment;
  const [hosts, files] = [project?.hostsOf?.(targetOptions), project?.filesOf?.(targetOptions)];
  const directories = [
    project?.files.map((file) => path.dirname(file)) ?? [],
    project?.application?.directory ?? [],
  ].flat();
  return hosts && files && { hosts, files, directories, runsDirectory: path.resolve(runsDirectory) };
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

/** In the machine's own network, a node that isn't told the URL of a stand-in would call the real service. */
function refuseUncalledStandIns(
  { target, deployment }: StartOptions,
  nodes: readonly TargetNode[],
  specOf: SpecOf,
): void {
  const uncalled = new Set(Object.keys(target.standIns ?? {}));
  if (uncalled.size === 0) return;
  for (const node of nodes) {
    specOf(node, (placement) => {
      const peers = (role: string): ReadonlyMap<string, string> => {
        uncalled.delete(role);
        return placement.peers(role);
      };
      target.prepare?.(node, { ...placement, peers }, deployment);
      return target.start(node, { ...placement, peers }, deployment);
    });
  }
  const [name] = uncalled;
  if (name === undefined) return;
  throw new InfrastructureError(
    'deploy',
    `no node would reach the stand-in ${name}: without networks of their own, that name leads nodes to the real host`,
    `--network own; or give a node its URL in \`start\`: placement.peers('${name}').get('${name}')`,
  );
}

function trustingStandIns(
  specOf: SpecOf,
  sharedCa: string,
  { onOwnTrust }: Outside,
  inPython: ReturnType<typeof trustInPython> | undefined,
): SpecOf {
  return (node, command) =>
    specOf(node, (placement) => {
      const given = command(placement);
      const onOwn = (variable: string): void => onOwnTrust(node.name, variable);
      if (given === undefined) return undefined;
      const env = trusting(placement.tls?.ca ?? sharedCa, given.env, onOwn);
      return { ...given, env: inPython?.(env) ?? env };
    });
}

/** Tells commands of nodes where they run. */
function commandsIn(
  places: ReadonlyMap<string, NodePlace>,
  peers: Peers | SharedMachine,
  { target, driver, secrets, lives }: StartOptions,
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
    if (given === undefined) return undefined;
    secrets.learn({ ...given.env, [node.role]: given.argv.join(' ') });
    const env = 'variablesOf' in peers ? peers.variablesOf(node.name, given.env) : given.env;
    return { ...node, port: place.port, ...given, env, ...defined({ stop: lives.get(node.role)?.stop }) };
  };
}
