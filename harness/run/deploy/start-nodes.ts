/** Starts the nodes of a target. What they send each other passes through proxies. */
import { statSync } from 'node:fs';
import path from 'node:path';
import { defined } from '../../../core/util/defined.ts';
import { InfrastructureError } from '../../../core/util/infrastructure-error.ts';
import type { NodePlace, NodeSpec, Preparation, RunDriver } from '../../../drivers/index.ts';
import type { LinkProtocol, ProxyPlane } from '../../../proxy/index.ts';
import { type DeploymentOptions, portNumbers, type Target, type TargetNode } from '../../targets/index.ts';
import { type Peers, peersByCaller, peersByName } from './peers.ts';
import { publishPorts } from './published-ports.ts';
import type { Site } from './site.ts';
import { type SpecOf, type Starting, startAll, startInOrder, startNode } from './start-in-order.ts';
import { certificateFor, commandToInstall, identities, tlsFilesIn } from './tls.ts';

export interface StartOptions extends Starting {
  readonly plane: ProxyPlane;
  readonly protocols: readonly LinkProtocol[];
  readonly note: (message: string) => void;
  readonly remark: (text: string) => void;
}

export interface PreparedNodes extends Site {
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
  const services = servicesOf(options);
  const places = await driver.prepare({
    nodes: nodes.map((node) => {
      const ports = portNumbers(target.ports?.[node.role]);
      return ports === undefined ? node : { ...node, ports };
    }),
    files: target.files,
    asOrdinaryUser: target.ports !== undefined,
    ...defined({ services }),
  });
  const certificate = await certificateFor(target, driver, nodes, places);
  const identityOf = identities(certificate);
  const placed = { ...options, nodes, places, identityOf };
  // First, so that no proxy takes one of their numbers by chance.
  if (services !== undefined) await publishPorts(services.hosts, placed);
  const peers = await (driver.addresses === undefined ? peersByCaller : peersByName)(placed);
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

function servicesOf({ target: { project }, deployment }: StartOptions): Preparation['services'] {
  const hosts = project?.hostsOf?.(deployment.targetOptions ?? {});
  return project && hosts && { hosts, directories: project.files.map((file) => path.dirname(file)) };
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
