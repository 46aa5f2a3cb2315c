/** The files in the volumes of services, as one table for each volume. Only those that the run has written are rows. */
import { type Listing, namesTransientData, type Volume } from '../../../core/contracts/volumes.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { Snapshot, StateReader, StoreReader, Table } from './state.ts';

export type FileReader = StoreReader & Required<Pick<StateReader, 'volumesWithAllOf'>>;

export interface FileOptions {
  roleOf(node: string): string;
  /** Its data are read in another way. That may turn out only once it has traffic. */
  isStore(role: string): boolean;
  isIgnored(name: string): boolean;
  /** Other lanes run on this machine. */
  readonly hasLanes: boolean;
  readonly sqlite?: { searchAgain(): void; tablesOf(role: string): readonly string[] };
}

interface NamedVolume extends Volume {
  readonly table: string;
  readonly roles: readonly string[];
}

const ofProcess = /\.(?:log|pid|lock)$/;
/** Of the folders that were skipped in one volume. */
const namedMax = 5;

export const tableOfVolume = ({ nodes, name }: Pick<Volume, 'nodes' | 'name'>, roleOf: FileOptions['roleOf']): string =>
  `${roleOf(nodes[0] ?? '')}/${name}`.replace(/\s/g, '_');

/** Never rejects. A volume that can't be listed at first is not compared, or all its files would look new. */
export async function openFiles(given: readonly Volume[], options: FileOptions): Promise<FileReader> {
  const { roleOf, isStore, isIgnored, hasLanes, sqlite } = options;
  const leftOut = new Map<string, string>();
  const latest = new Map<NamedVolume, Listing>();
  for (const one of given) {
    const roles = one.nodes.map(roleOf);
    const volume = { ...one, roles, table: tableOfVolume(one, roleOf) };
    if (isIgnored(volume.table)) continue;
    const why = hasLanes && one.isShared ? 'other lanes write there too' : await obstacleTo(volume);
    if (why === undefined) latest.set(volume, { files: [], skipped: [] });
    else leftOut.set(volume.table, why);
  }
  const ofServices = (): readonly NamedVolume[] => [...latest.keys()].filter(({ roles }) => !roles.some(isStore));
  const ofRole = (role: string): readonly NamedVolume[] => ofServices().filter(({ roles }) => roles.includes(role));
  const readOne = async (volume: NamedVolume): Promise<Snapshot> => {
    try {
      const listing = await listWhole(volume);
      if (listing.databases?.some((file) => !latest.get(volume)?.databases?.includes(file))) sqlite?.searchAgain();
      latest.set(volume, listing);
      return { tables: [tableOf(volume, listing)], unread: [] };
    } catch (error) {
      return { tables: [], unread: [{ name: volume.table, reason: messageOf(error) }] };
    }
  };
  const leftOutOf = (volume: NamedVolume): readonly { readonly name: string; readonly why: string }[] => {
    const { files = [], skipped = [] } = latest.get(volume) ?? {};
    const folders = skipped.slice(0, namedMax).map((folder) => `${volume.table}/${folder}`);
    const more = skipped.length > namedMax ? [`more such folders in ${volume.table}`] : [];
    const rest = { name: `files in ${volume.table}`, why: 'only those count that every fault-free run adds' };
    return [
      ...[...folders, ...more].map((name) => ({ name, why: 'its name suggests no lasting data' })),
      ...(files.length > 0 ? [rest] : []),
    ];
  };
  return {
    async read() {
      const all = await Promise.all(ofServices().map(readOne));
      return { tables: all.flatMap(({ tables }) => tables), unread: all.flatMap(({ unread }) => unread) };
    },
    age: () => Promise.resolve(0),
    notCompared: () => [...[...leftOut].map(([name, why]) => ({ name, why })), ...ofServices().flatMap(leftOutOf)],
    volumesWithAllOf(role) {
      const files = ofRole(role).flatMap((volume) => latest.get(volume)?.files ?? []);
      const mayHaveDatabase = files.some(({ path, isRewritten }) => isRewritten && !ofProcess.test(path));
      return mayHaveDatabase ? [] : [...ofRole(role).map(({ table }) => table), ...(sqlite?.tablesOf(role) ?? [])];
    },
  };
}

async function listWhole({ list }: Volume): Promise<Listing> {
  const listing = await list();
  if (listing.exceeds === undefined) return listing;
  throw new Error(`it has more than ${listing.exceeds.toLocaleString('en')} files and folders`);
}

async function obstacleTo(volume: Volume): Promise<string | undefined> {
  if (namesTransientData(volume.name)) return 'its name suggests no lasting data';
  return listWhole(volume).then(() => undefined, messageOf);
}

/** The replicas of a role have one table, and may each have a file of one name. */
const tableOf = ({ table, nodes }: NamedVolume, { files }: Listing): Table => ({
  name: table,
  kind: 'file',
  rows: new Map(
    files.map(({ path, size, changedMs }) => [`${nodes[0]}/${path}`, { path, size, changed: `at ${changedMs}` }]),
  ),
});
