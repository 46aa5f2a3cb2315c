/** Finds the stores of a target by the protocol or the number of their main ports. Brokers show in the traffic. */
import path from 'node:path';
import { missingLibraries } from '../../client/index.ts';
import { UsageError } from '../../config/index.ts';
import { brokerReader } from '../../explore/brokers.ts';
import { engines } from '../../stores/kind.ts';
import type { Engine } from '../../stores/login.ts';
import { openStore, storeKinds, together } from '../../stores/readers.ts';
import type { StateReader } from '../../stores/state.ts';
import { mainPortOf, type Target } from '../../targets/index.ts';
import type { Deployment } from '../deploy/index.ts';
import type { Run } from '../run.ts';
import type { Stage } from '../stage/index.ts';

type IsIgnored = (name: string) => boolean;

function storesOf(
  { ports = {} }: Pick<Target, 'ports'>,
  isIgnored: IsIgnored,
): readonly { store: string; engine: Engine }[] {
  return Object.keys(ports).flatMap((store) => {
    const { port, protocol } = mainPortOf(ports[store]) ?? {};
    const engine = (Object.keys(storeKinds) as Engine[]).find(
      (one) => one === protocol || storeKinds[one].port === port,
    );
    return engine === undefined || isIgnored(store) ? [] : { store, engine };
  });
}

/** The npm packages that reading its stores needs, and that are not installed. */
export function missingReaders(
  target: Pick<Target, 'ports' | 'file'>,
  isIgnored: IsIgnored,
): Promise<readonly string[]> {
  const libraries = new Set(storesOf(target, isIgnored).map(({ engine }) => engines[engine].library));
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
  const areSeveral = found.filter(({ engine }) => engine !== 'redis').length > 1;
  const readers = await Promise.all(
    found.map(({ store, engine }) =>
      openStore(engine, { stores, store, prefix: areSeveral ? `${store}/` : '', isIgnored }),
    ),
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
