/**
 * Connects the harness's clients to the nodes of a target. The driver starts the nodes, or finds them when they already
 * run.
 */

import { withDeadline } from '../../../core/util/deadline.ts';
import { httpUrl } from '../../../core/util/http-url.ts';
import type { NodeAddress } from '../../../drivers/index.ts';
import type { ChangingMembers } from '../../../nemesis/index.ts';
import type { OpenLink } from '../../../proxy/index.ts';
import { mainPortOf, type TargetNode } from '../../system/index.ts';
import { type Redirects, redirectsOf } from '../../workloads/index.ts';
import { attachNodes } from './attach-nodes.ts';
import { clientCaller, clientLinkTo, hasTls } from './client-links.ts';
import { awaitHealth } from './health.ts';
import { otherPortOf, refuseUnlistedPort } from './listeners.ts';
import { changeMembers } from './membership.ts';
import type { DeployOptions } from './options.ts';
import { createReadiness } from './readiness.ts';
import type { Site } from './site.ts';
import type { LinkedStandIns } from './stand-ins.ts';
import { prepareNodes } from './start-nodes.ts';
import { startProject } from './start-project.ts';
import { trustNodes } from './trust.ts';

/**
 * Jobs that have ended, and nodes that a fault let leave the system, are not among the nodes, replicas and addresses.
 */
export interface Deployment extends Pick<Site, 'unfenced'>, Pick<DeployOptions, 'isolate'> {
  readonly nodes: readonly TargetNode[];
  /** Names of the nodes that store the data. */
  readonly replicas: readonly string[];
  /** URLs that lead directly to each node, past the proxies. Only for probes. */
  readonly addresses: ReadonlyMap<string, string>;
  /** The nodes that clients send requests to, with URLs that lead through proxies. */
  readonly clientUrls: readonly { readonly node: string; readonly url: string }[];
  /** Empty if the target has none. */
  readonly standIns: LinkedStandIns;
  /** The link from clients to the main port of any node. */
  clientLink(node: TargetNode): OpenLink;
  /** Must not be called before the nodes are healthy: only then are their ports open. */
  redirects(): Promise<Redirects>;
  /** See `TargetProbe`. */
  runVersion(node: string, version: string): Promise<boolean>;
  /** See `TargetProbe`. */
  readonly membership?: ChangingMembers;
  /** If this node is down, its restart policy will start it. */
  comesBack(node: string): boolean;
  /**
   * Resolves once every node runs and is ready. Rejects with an `InfrastructureError` that names the nodes that are not
   * ready. It waits for a node that a fault took down, but not for a node that ended by itself.
   */
  healthy(signal: AbortSignal, timeoutMs: number): Promise<void>;
}

export async function deploy(options: DeployOptions): Promise<Deployment> {
  const { target, driver, plane, deployment, ends } = options;
  const nodes = target.nodes(deployment);
  const ofRole = (role: string): readonly TargetNode[] => nodes.filter((node) => node.role === role);
  const prepared = 'prepare' in driver ? await prepareNodes({ ...options, driver }, nodes) : undefined;
  const site = prepared ?? (await siteElsewhere(options, nodes));
  const addressOf = ({ name }: TargetNode): NodeAddress => {
    const address = site.addresses.get(name);
    if (address === undefined) throw new Error(`the driver returned no address for ${name}`);
    return address;
  };
  const urlOf = (node: TargetNode): string =>
    httpUrl(addressOf(node)).replace(/^http/, hasTls(mainPortOf(target.ports?.[node.role])) ? 'https' : 'http');
  const urls = new Map(nodes.map((node) => [node.name, urlOf(node)]));
  options.atEnd(trustNodes(urls.values()));
  const portOf = (node: TargetNode): number => addressOf(node).port;
  const wait = {
    readiness: createReadiness(options, urls, site),
    portOf,
    signal: options.signal,
    timeoutMs: options.healthyMs,
  };
  await site.start((first, stage = 'ready', withinMs) => {
    const until = (signal: AbortSignal): Promise<void> => awaitHealth(options, first, { ...wait, stage, signal });
    return withinMs === undefined ? until(wait.signal) : withDeadline(wait.signal, withinMs, until);
  });
  const clientUrls: { node: string; url: string }[] = [];
  const clientLink = (node: TargetNode): OpenLink =>
    plane.link(
      { from: clientCaller, to: node.name },
      site.calleeOf?.(node.name) ?? addressOf(node),
      clientLinkTo(mainPortOf(target.ports?.[node.role]), options.protocols, site.identityOf),
    );
  const openClientLinks = async (): Promise<void> => {
    for (const [at, node] of ofRole(target.clientRole).entries()) {
      const { url } = await clientLink(node).listen();
      clientUrls[at] = { node: node.name, url };
    }
  };
  await openClientLinks();
  /** Returns whether the node is called at another port from now on. */
  const followPort = (node: TargetNode): boolean => {
    const guessed = portOf(node);
    const port = otherPortOf(options, node, guessed);
    if (port === undefined) return false;
    prepared?.callAt(node.name, { ...addressOf(node), port });
    urls.set(node.name, urlOf(node));
    if (node.role === target.clientRole && target.ports?.[node.role] === undefined)
      options.remark(
        `${node.name} has not opened the port ${guessed} of its Dockerfile, so clients call it at ${port}; add \`expose: [${port}]\` to it in the compose file, and the run starts sooner`,
      );
    return true;
  };
  const hostOf = (node: string): string | undefined =>
    'prepare' in driver ? driver.addresses?.nameOf(node) : undefined;
  let ofSite: Promise<Redirects> | undefined;
  const away = new Set<string>();
  const present = (): readonly TargetNode[] => nodes.filter(({ name }) => !away.has(name) && !ends.isJob(name));
  const { membership } = target;
  const awaitReady = (wanted: readonly TargetNode[], signal: AbortSignal): Promise<void> =>
    awaitHealth(options, wanted, { ...wait, signal });
  return {
    get nodes() {
      return present();
    },
    get replicas() {
      return present().flatMap(({ name, role }) => (role === target.replicaRole ? [name] : []));
    },
    get addresses() {
      return new Map(present().map((node) => [node.name, urlOf(node)]));
    },
    clientUrls,
    clientLink,
    standIns: site.standIns,
    unfenced: site.unfenced,
    isolate: options.isolate,
    async redirects() {
      ofSite ??= site.redirects?.();
      return new Map([...((await ofSite) ?? []), ...redirectsOf(urls, clientUrls, hostOf)]);
    },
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
            mayEnd: (node) => ends.mayEnd(node),
            awaitReady,
          }),
        }),
    runVersion:
      prepared?.runVersion ??
      (() => Promise.reject(new Error('the harness did not start these nodes, so it cannot start another version'))),
    comesBack: (node) => ends.restartedAfter(node) !== undefined,
    async healthy(signal, timeoutMs) {
      const awaitAll = (): Promise<void> =>
        ends.whileRecovering(() => awaitHealth(options, present(), { ...wait, signal, timeoutMs }));
      await awaitAll();
      // A probe goes past the links, and may have found a node back before they have.
      await plane.reopen();
      if (!ends.isBeforeLoad) return;
      await site.shareOpenPorts?.();
      if (present().filter(followPort).length > 0) {
        await openClientLinks();
        // Readiness must see the new port open once, or it won't wait for that port after a restart.
        await awaitAll();
      }
      for (const node of ofRole(target.clientRole)) refuseUnlistedPort(options, node, portOf(node));
    },
  };
}

/** For nodes that the harness doesn't start one by one. */
function siteElsewhere(options: DeployOptions, nodes: readonly TargetNode[]): Promise<Site> {
  const { driver } = options;
  if ('attach' in driver) return attachNodes({ ...options, driver }, nodes);
  if ('up' in driver) return startProject({ ...options, driver }, nodes);
  throw new Error(`the driver ${driver.name} neither starts nodes nor finds them`);
}
