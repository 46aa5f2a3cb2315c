/** Which volumes hold the data of a store, as far as the manifest of its pod tells. In doubt, none does. */
import { isWithin } from '../../core/util/paths.ts';
import { mainContainerOf, type Pod } from './objects.ts';

interface Store {
  /** Finds the folder in the command, or in the variables written as `NAME=value`. The command wins. */
  readonly told?: RegExp;
  /** Where its usual images keep the data. They declare a volume there, which would cover one mounted further up. */
  readonly usual: readonly string[];
  /** Without this setting it answers before it writes, or never writes, so its data are in memory. */
  readonly writesWith?: RegExp;
}

const setting = (...names: readonly string[]): RegExp =>
  new RegExp(`(?:^|\\s)(?:${names.join('|')})[= ]["']?([^\\s"']*)`);

/** By port. */
const stores: Readonly<Record<number, Store>> = {
  2379: { told: setting('--data-dir', 'ETCD_DATA_DIR'), usual: ['/bitnami/etcd'] },
  3306: { told: setting('--datadir'), usual: ['/var/lib/mysql', '/bitnami/mysql', '/bitnami/mariadb'] },
  4222: { told: setting('--store_dir', '-sd'), usual: [] },
  5432: { told: setting('-D', 'PGDATA'), usual: ['/var/lib/postgresql/data', '/bitnami/postgresql'] },
  5672: {
    told: setting('RABBITMQ_MNESIA_DIR', 'RABBITMQ_MNESIA_BASE'),
    usual: ['/var/lib/rabbitmq', '/var/lib/rabbitmq/mnesia', '/bitnami/rabbitmq/mnesia'],
  },
  6379: { told: setting('--dir'), usual: ['/data'], writesWith: /--appendonly ["']?yes/ },
  9092: { told: setting('log\\.dirs?', 'KAFKA_(?:CFG_)?LOG_DIRS?'), usual: ['/bitnami/kafka'] },
  11211: { usual: [] },
  27017: { told: setting('--dbpath'), usual: ['/data/db', '/bitnami/mongodb'] },
};

/** A container can't write to these. */
const readOnlyKinds = ['configMap', 'secret', 'projected', 'downwardAPI', 'image'];

/** The kind of the volume of each folder with data, such as `emptyDir`. Empty if some of the data are in none. */
export function volumesWithData(pod: Pod, ports: readonly number[]): readonly string[] {
  const { command = [], args = [], env = [], volumeMounts = [] } = mainContainerOf(pod);
  const mounts = volumeMounts.map(({ name, mountPath, readOnly }) => {
    const volume = pod.spec.volumes?.find((one) => one.name === name) ?? {};
    const kind = Object.keys(volume).find((key) => key !== 'name' && !readOnlyKinds.includes(key));
    return { mountPath, kind: readOnly === true ? undefined : kind };
  });
  const store = ports.map((port) => stores[port]).find((one) => one !== undefined);
  // Of another store we know only this: a claim is made for data, while an emptyDir or hostPath is often for logs.
  if (store === undefined) return mounts.flatMap(({ kind }) => (kind === 'persistentVolumeClaim' ? kind : []));
  const settings = [...command, ...args, ...env.map(({ name, value = '' }) => `${name}=${value}`)].join(' ');
  if (store.writesWith?.test(settings) === false) return [];
  const folders =
    store.told?.exec(settings)?.[1]?.split(',') ??
    store.usual.filter((folder) => mounts.some(({ mountPath }) => mountPath.replace(/\/$/, '') === folder));
  mounts.sort((a, b) => b.mountPath.length - a.mountPath.length);
  const kinds = folders.map(
    (folder) => mounts.find(({ mountPath }) => folder.startsWith('/') && isWithin(folder, mountPath))?.kind,
  );
  return kinds.every((kind) => kind !== undefined) ? kinds : [];
}
