/** Finds the stores of a target by the protocol or the number of their main ports. Brokers show in the traffic. */
import path from 'node:path';
import { missingLibraries } from '../../client/index.ts';
import { UsageError } from '../../config/index.ts';
import { brokerReader } from '../../explore/brokers.ts';
import type { StoreKind, StorePlace } from '../../stores/kind.ts';
import { kindAtPort } from '../../stores/login.ts';
import { openReader } from '../../stores/reader.ts';
import { type StateReader, together } from '../../stores/state.ts';
import { mainPortOf, type Target } from '../../targets/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import type { Stage } from '../stage/index.ts';

type IsIgnored = (name: string) => boolean;

function storesOf(
  { ports = {} }: Pick<Target, 'ports'>,
  isIgnored: IsIgnored,
): readonly { store: string; kind: StoreKind }[] {
  return Object.keys(ports).flatMap((store) => {
    const kind = kindAtPort(mainPortOf(ports[store]) ?? {});
    return kind === undefined || isIgnored(store) ? [] : { store, kind };
  });
}

/** The npm packages that reading its stores needs, and that are not installed. */
export function missingReaders(
  target: Pick<Target, 'ports' | 'file'>,
  isIgnored: IsIgnored,
): Promise<readonly string[]> {
  const libraries = new Set(storesOf(target, isIgnored).map(({ kind }) => kind.library));
  return missingLibraries([...libraries], target.file ?? path.resolve('package.json'));
}

export async function refuseWithoutReaders(target: Target, isIgnored: IsIgnored): Promise<void> {
  const missing = (await missingReaders(target, isIgnored)).join(' ');
  if (missing === '') return;
  const happened = `to read the databases of ${target.name}, explore needs the npm package ${missing.replaceAll(' ', ' and ')}`;
  throw new UsageError({ code: 'library-missing', happened, advice: `npm install --save-dev ${missing}` });
}

export async function openState(
  { target, links, driver }: Run,
  { nodes }: Deployment,
  { stores, activity }: Stage,
  isIgnored: IsIgnored,
): Promise<StateReader> {
  const found = storesOf(target, isIgnored).filter(({ store }) => nodes.some(({ role }) => role === store));
  const areSeveral = found.filter(({ kind }) => !kind.namesItsStore).length > 1;
  const readers = await Promise.all(
    found.map(({ store, kind }) => {
      const pool: StorePlace['pool'] = (login) => stores.pool({ kind: kind.queriedBy, store }, login);
      return openReader(kind, { pool, store, prefix: areSeveral ? `${store}/` : '', isIgnored });
    }),
  );
  const queues = brokerReader(
    {
      onTraffic: (listener) =>
        links.onTraffic((record) => void (activity.background.includes(record) || listener(record))),
    },
    (node) => nodes.find(({ name }) => name === node)?.role ?? node,
  );
  driver.onExit(queues.nodeEnded);
  return {
    ...together([...readers, queues]),
    get stores() {
      return [...found.map(({ store }) => store), ...queues.brokers];
    },
  };
}
