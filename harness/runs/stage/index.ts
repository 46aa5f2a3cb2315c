/** Connects journeys to a deployed system. The load, the tests of a started system and the explorer begin here. */

import path from 'node:path';
import type { StandIns } from '../../../core/contracts/stand-ins.ts';
import type { Remote } from '../../../core/util/channel.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { OpenLink } from '../../../proxy/index.ts';
import { defaults, parseDurationMs } from '../../config/index.ts';
import { type FindStore, mainPortOf, openStores, optionValuesOf, type Stores } from '../../system/index.ts';
import {
  Activity,
  type Entrance,
  JourneyHost,
  type Performer,
  Routes,
  type Surroundings,
  watchPublished,
} from '../../workloads/index.ts';
import { clientCaller } from '../deploy/client-links.ts';
import type { Deployment } from '../deploy/index.ts';
import { withTwinsAsReplicas } from '../deploy/twins.ts';
import { createRemarks } from '../remarks.ts';
import type { Run } from '../run.ts';
import { heal } from '../settle/start-all-nodes.ts';
import { Settler } from './settle.ts';

export interface Stage {
  readonly host: JourneyHost;
  readonly performer: Remote<Performer>;
  readonly stores: Stores;
  readonly activity: Activity;
  readonly settler: Settler;
  readonly standIns: StandIns;
  readonly surroundings: Surroundings;
  readonly horizonMs: number;
  /** See `JourneysEvidence`. */
  readonly doubts: string[];
  /** Tells a new performer where it is. */
  introduce(): Promise<void>;
  /** Tells the performer of the effects and messages that it doesn't know yet. */
  inform(): Promise<void>;
}

const pendingWorkTimeoutMs = 20_000;
/** A performer that took longer for one batch would look blocked. */
const batchSize = 2000;

export function statedHorizonMs({ config, target }: Pick<Run, 'config' | 'target'>): number | undefined {
  return config.horizonMs ?? parseDurationMs(target.horizon ?? '');
}

/** The system must be idle. `expose` opens a link for code in another network, and returns its origin there. */
export async function openStage(
  run: Run,
  deployment: Deployment,
  performer: Remote<Performer>,
  expose?: (link: OpenLink) => Promise<string>,
): Promise<Stage> {
  const { config, target, workload, links, clock, recorder, idPrefix } = run;
  const { standIns } = deployment;
  const horizonMs = statedHorizonMs(run) ?? defaults.horizonMs;
  const roles = new Map(withTwinsAsReplicas(run, deployment.nodes).map(({ name, role }) => [name, role]));
  const unrest = (): Promise<string | undefined> =>
    withDeadline(run.signal, pendingWorkTimeoutMs, (signal) => target.unrest(deployment.addresses, signal));
  const activity = new Activity({
    ...clock,
    plane: links,
    roleOf: (node) => roles.get(node) ?? node,
    declared: target.background ?? [],
    horizonMs,
    pendingWork: async () => standIns.pendingWork() ?? (await unrest().catch(messageOf)),
  });
  const settler = new Settler({
    ...run,
    activity,
    horizonMs,
    async startNodes(after) {
      // The run keeps each remark once, but each test and each trial that meets it must hear of it.
      const remarks = createRemarks(() => undefined);
      return { isWhole: await heal({ ...run, remarks }, deployment, after), remarks: remarks.all };
    },
  });
  const entrances = await openEntrances(run, deployment, expose);
  const routes = new Routes(entrances, target.clientRole);
  const stores = openStores(storeFinder(run, entrances), target.file ?? path.resolve('package.json'));
  const deadlineMs = config.opDeadlineMs ?? workload.defaults.opDeadlineMs;
  const host = new JourneyHost({ performer, idPrefix, routes, stores, activity, recorder, now: clock.now, deadlineMs });
  run.atEnd(() => host.close());
  await activity.watchIdle();
  const messages = watchPublished(links);
  const surroundings = {
    idPrefix,
    addresses: routes.addresses,
    standIns: new Map(Object.entries(target.standIns ?? {}).map(([name, one]) => [name, Object.keys(one.routes)])),
  };
  let told = { calls: 0, messages: 0 };
  return {
    host,
    stores,
    performer,
    activity,
    settler,
    standIns,
    surroundings,
    horizonMs,
    doubts: [],
    introduce() {
      told = { calls: 0, messages: 0 };
      return performer('enter', surroundings);
    },
    async inform() {
      const [allCalls, allMessages] = [standIns.calls.length, messages.length];
      while (told.calls < allCalls || told.messages < allMessages) {
        const calls = standIns.calls.slice(told.calls, told.calls + batchSize);
        const published = messages.slice(told.messages, told.messages + batchSize);
        told = { calls: told.calls + calls.length, messages: told.messages + published.length };
        await performer('learn', calls, published);
      }
    },
  };
}

async function openEntrances(
  { target }: Run,
  deployment: Deployment,
  expose: ((link: OpenLink) => Promise<string>) | undefined,
): Promise<readonly Entrance[]> {
  const entrances: Entrance[] = [];
  for (const node of deployment.nodes) {
    const { name, role } = node;
    const link = deployment.clientLink(node);
    const { url: proxied } = await link.listen();
    const origins = { direct: deployment.addresses.get(name) ?? '', proxied, shown: (await expose?.(link)) ?? proxied };
    entrances.push({ node: name, role, port: mainPortOf(target.ports?.[role])?.port, ...origins });
  }
  for (const name of deployment.standIns.names) {
    const link = deployment.standIns.linkTo(name, clientCaller);
    const { url } = await link.listen();
    entrances.push({
      node: name,
      role: name,
      port: undefined,
      direct: url,
      proxied: url,
      shown: (await expose?.(link)) ?? url,
    });
  }
  return entrances;
}

function storeFinder({ target, config, driver }: Run, entrances: readonly Entrance[]): FindStore {
  return (name) => {
    const found = entrances.find(({ node, role }) => node === name || role === name);
    if (found === undefined)
      throw new Error(
        `there is no service ${name}, only ${[...new Set(entrances.map(({ role }) => role))].join(', ')}`,
      );
    const { role, port, direct: url } = found;
    const settings = target.services?.(optionValuesOf(target, config.targetOptions)).settings?.get(role);
    return {
      environment: { ...settings?.environment, ...('attach' in driver && driver.variables?.get(found.node)) },
      command: settings?.command ?? [],
      port,
      protocol: mainPortOf(target.ports?.[role])?.protocol,
      url,
    };
  };
}
