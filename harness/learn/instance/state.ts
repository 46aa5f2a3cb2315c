/**
 * Finds the stores of a target by the protocol or the number of their main ports. Brokers and S3 show in the traffic,
 * and services may keep files, among them databases of SQLite.
 */

import type { IsLeftOut, Rulings } from '../../../checkers/effects/index.ts';
import { within } from '../../../core/util/deadline.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';
import type { Deployment, Run, Stage } from '../../runs/index.ts';
import {
  kindAtPort,
  mainPortOf,
  objectReader,
  openFiles,
  openReader,
  optionValuesOf,
  rememberingAgeing,
  type StateReader,
  type StoreKind,
  type StoreNode,
  type StorePlace,
  type Survival,
  sqliteReader,
  sqsReader,
  type Target,
  together,
  whyForeign,
  withoutWrites,
} from '../../system/index.ts';
import { brokerReader, providerReader } from '../effects/index.ts';

export interface StoreAccess {
  /** What it ignores need not be read. */
  readonly rulings: Pick<Rulings, 'isIgnored' | 'isOutside' | 'namesCallsOf'>;
  /** Stores that the run did not start may be aged. */
  readonly allowWrites: boolean;
  /** Other lanes run on this machine. */
  readonly hasLanes?: boolean;
}

interface FoundStore {
  readonly store: string;
  readonly kind: StoreKind;
}

const askMs = 5000;

function storesOf({ ports = {} }: Pick<Target, 'ports'>, isIgnored: IsLeftOut): readonly FoundStore[] {
  return Object.keys(ports).flatMap((store) => {
    const kind = kindAtPort(mainPortOf(ports[store]) ?? {});
    return kind === undefined || isIgnored(store) ? [] : { store, kind };
  });
}

export async function openState(
  run: Run,
  { nodes, addresses }: Deployment,
  { stores, activity, horizonMs }: Stage,
  { rulings, allowWrites, hasLanes = false }: StoreAccess,
): Promise<StateReader> {
  const { isIgnored, isOutside, namesCallsOf } = rulings;
  const { target, config, links, driver } = run;
  const placeOf = ({ store, kind }: FoundStore, prefix = ''): StorePlace => ({
    store,
    prefix,
    isIgnored,
    horizonMs,
    pool: (login) => stores.pool({ kind: kind.queriedBy, store }, login),
  });
  const running = storesOf(target, isIgnored).filter(({ store }) => nodes.some(({ role }) => role === store));
  const hasCalled = (store: string): boolean => nodes.some(({ name, role }) => role === store && links.hasCalled(name));
  const found = await withoutPoolers(running, placeOf, hasCalled);
  const areSeveral = found.filter(({ kind }) => !kind.namesItsStore).length > 1;
  const foreign = new Map<string, string>();
  // All of a system that the run attaches to is foreign, which `attached.ts` handles.
  for (const one of config.attach === undefined ? found : []) {
    const why = await whyForeign(one.kind, placeOf(one), nodeOf(one.store, run, nodes));
    if (why !== undefined) foreign.set(one.store, why);
  }
  const readers = await Promise.all(
    found.map(async (one) => {
      const reader = await openReader(one.kind, placeOf(one, areSeveral ? `${one.store}/` : ''));
      return foreign.has(one.store) ? withoutWrites(reader, one.store, allowWrites) : reader;
    }),
  );
  const roleOf = (node: string): string => nodes.find(({ name }) => name === node)?.role ?? node;
  const queues = brokerReader(links, roleOf, (record) => activity.background.includes(record), run.clock.now);
  const sqs = sqsReader(links, roleOf, addresses, run.clock.now);
  driver.onExit(queues.nodeEnded);
  const stored = together(readers);
  const read: StateReader['read'] = async () => {
    const { tables, unread } = await stored.read();
    return { unread, tables: tables.filter(({ kind, name }) => kind !== 'topic' || !queues.ofBackground.has(name)) };
  };
  const settings = target.services?.(optionValuesOf(target, config.targetOptions)).settings ?? [];
  const isNode = (name: string): boolean => nodes.some((node) => node.name === name);
  const readsAsCalls = (server: string): boolean => !isNode(server) && namesCallsOf(server);
  const objects = objectReader(links, roleOf, readsAsCalls);
  const providers = providerReader(links, roleOf, (node) => isNode(node) && isOutside(roleOf(node)));
  const isStore = (role: string): boolean =>
    running.some(({ store }) => store === role) || queues.brokers.has(role) || objects.servers.has(role);
  const services = nodes.flatMap(({ name, role }) => (isStore(role) || isIgnored(role) ? [] : name));
  const volumes = await driver.openVolumes?.(services).catch(() => undefined);
  const sqlite = sqliteReader(async () => driver.findSqlite?.(services) ?? [], {
    roleOf,
    isIgnored,
    hasLanes,
    hasServers: found.length > 0,
    startedMs: Date.now() - msOf(run.clock.now() - run.openedAt),
  });
  const files = await openFiles(volumes ?? [], { roleOf, isStore, isIgnored, hasLanes, sqlite });
  // The listing of the volumes comes first, since it may show a new database.
  const readFiles: StateReader['read'] = async () => {
    const [listed, { tables, unread }] = [await files.read(), await sqlite.read()];
    return { tables: [...listed.tables, ...tables], unread: [...listed.unread, ...unread] };
  };
  const onDisk = { ...together([files, sqlite]), read: readFiles };
  const notCompared: StateReader['notCompared'] = () => [
    ...[...queues.ofBackground].map((name) => ({ name, why: 'messages of background traffic' })),
    ...[...settings].flatMap(([role, { keepsFiles }]) =>
      keepsFiles && !isStore(role) && volumes === undefined
        ? { name: `the files of ${role}`, why: 'its volumes could not be read' }
        : [],
    ),
  ];
  const all = together([{ ...stored, read }, { ...queues, notCompared }, sqs, objects, onDisk, providers]);
  const survivalOf = async (one: FoundStore): Promise<readonly [string, Survival]> => {
    const asked = async (): Promise<Survival | undefined> => one.kind.survivalOf?.(placeOf(one));
    return [one.store, (await within(askMs, asked()).catch(() => undefined)) ?? 'a kill'];
  };
  const survivals = await Promise.all(found.map(survivalOf));
  return {
    ...rememberingAgeing(all),
    foreign,
    sqlite,
    readsAsCalls,
    delayedTopics: queues.delayedTopics,
    primariesOf(store) {
      const kindOf = (role: string): StoreKind | undefined => running.find((one) => one.store === role)?.kind;
      const callees = nodes.flatMap(({ name, role }) => (role === store ? links.calleesOf(name) : []));
      return kindOf(store) === undefined ? [] : callees.filter((node) => kindOf(roleOf(node)) === kindOf(store));
    },
    volumesWithAllOf: files.volumesWithAllOf,
    get survives() {
      // An emulator keeps its queues in memory, and the real SQS is never killed.
      return new Map([...survivals, ...[...sqs.servers].map((role) => [role, 'nothing'] as const)]);
    },
    get stores() {
      return [...found.map(({ store }) => store), ...queues.brokers];
    },
  };
}

function nodeOf(store: string, { clock, openedAt, links }: Run, nodes: Deployment['nodes']): StoreNode {
  return {
    ageMs: () => msOf(clock.now() - openedAt),
    calledOutside() {
      // The loop also visits what it adds.
      const reached = new Set(nodes.flatMap(({ name, role }) => (role === store ? name : [])));
      for (const caller of reached) for (const callee of links.calleesOf(caller)) reached.add(callee);
      return [...reached].find((host) => !nodes.some(({ name }) => name === host));
    },
  };
}

/** Through a pooler, each row would be read twice, and the harness's own reads would pass a proxy and become seams. */
async function withoutPoolers(
  all: readonly FoundStore[],
  placeOf: (store: FoundStore) => StorePlace,
  hasCalled: (store: string) => boolean,
): Promise<readonly FoundStore[]> {
  const serverOf = async (one: FoundStore): Promise<string | undefined> => one.kind.serverOf?.(placeOf(one));
  const servers = await Promise.all(all.map((one) => within(askMs, serverOf(one)).catch(() => undefined)));
  const isRead = (server: string | undefined): boolean =>
    server !== undefined && all.some(({ store }, at) => servers[at] === server && !hasCalled(store));
  return all.filter(({ store }, at) => !(hasCalled(store) && isRead(servers[at])));
}
