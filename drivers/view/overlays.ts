/**
 * Lays overlay file systems over folders. Nothing is copied until it is written, so the size of a folder doesn't
 * matter. Writes go to an upper layer that ends with the run, and a socket of the lower layer refuses connections.
 */
import {
  chmodSync,
  cpSync,
  lchownSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  type Stats,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { isWithin } from '../../core/util/paths.ts';
import { ordinaryUser } from '../ordinary-user.ts';
import { quoted } from '../ssh/command.ts';
import type { MountNamespace } from './mount-namespace.ts';
import { mountsOf } from './socket-table.ts';
import { makeWritable } from './writable.ts';

export interface Place {
  /** A real path. A place inside another one wins. */
  readonly path: string;
  /**
   * `private`: an overlay, or the run is refused. `own`: the same for a program of the harness's own user.
   * `socketless`: an overlay where that is possible. `original`: the machine's own folder or file. `empty`: a new
   * folder.
   */
  readonly kind: 'private' | 'own' | 'socketless' | 'original' | 'empty';
}

/**
 * `overlay LOWER TARGET LAYER…` takes the first layer that works: not every file system can be an upper one, such as
 * NFS, or the overlay of a container. Paths stay as they are given, because they lead beneath other mounts.
 */
const functions = (options: string): string => `
  mnt() { mount --no-mtab --no-canonicalize "$@"; }
  overlay() (
    exec 3<"$1"; target=$2; shift 2
    for layer; do
      said=$(mnt -t overlay -o "lowerdir=/proc/self/fd/3,upperdir=$layer/upper,workdir=$layer/work,${options}" overlay "$target" 2>&1) && exit
    done
    echo "$target can't have an overlay: $said" >&2; exit 1
  )`;

const advice =
  '--driver docker; or let the services change your files, with a target that has compose(file) without `privateFiles`';

/** Only the machine's root may set the extended attributes with which an overlay can rename a folder. */
const overlayOptions = (): string =>
  /^\s*0\s+0\s+4294967295/.test(readFileSync('/proc/self/uid_map', 'utf8')) ? 'redirect_dir=on' : 'userxattr';

/** Outermost first, without those that change nothing. Of two places with one path, the later counts. */
export function effective(places: readonly Place[]): readonly Place[] {
  const distinct = [...new Map(places.map((place) => [place.path, place])).values()];
  distinct.sort((a, b) => a.path.length - b.path.length);
  return distinct.filter(({ path: inner, kind }, index) => {
    const around = distinct.slice(0, index).findLast((outer) => isWithin(inner, outer.path));
    return kind !== (around?.kind ?? 'original');
  });
}

/** `layers`: a real path in an `original` place. It is made, and gets what nodes write. `runs`: no node's folders. */
export async function mountOverlays(
  namespace: MountNamespace,
  places: readonly Place[],
  layers: string,
  runs: readonly string[],
): Promise<void> {
  const points = (await mountsOf(process.pid)).map(({ point }) => point);
  const inMemory = path.join(layers, 'memory');
  mkdirSync(inMemory, { recursive: true });
  await namespace.run('mount --no-mtab -t tmpfs tmpfs "$1"', [inMemory]);
  const [disk, memory] = [namespace.pin(layers), namespace.pin(inMemory)];
  const user = ordinaryUser();
  let count = 0;
  const newIn = (store: string): string => `${store}/${count++}`;

  const overlay = (source: string, { path: target, kind }: Place, stats: Stats): string => {
    // What is in /run must not reach a disk. A project's layer should: before Linux 6.6, an ordinary user's overlay on
    // a tmpfs can't replace a folder.
    const candidates = (kind === 'socketless' ? [memory] : [disk, memory]).map(newIn);
    for (const layer of candidates) {
      mkdirSync(`${layer}/work`, { recursive: true });
      makeLike(`${layer}/upper`, stats);
      if (kind === 'private' && user !== undefined) makeWritable(target, `${layer}/upper`, user, [layers, ...runs]);
    }
    const both = `${quoted(source)} ${quoted(target)}`;
    return `overlay ${both} ${candidates.join(' ')}${kind === 'socketless' ? ` || mnt --rbind ${both} || true` : ''}`;
  };

  /**
   * An overlay would hide the mounts inside its folder, and the kernel refuses it to an ordinary user then. So a folder
   * with mounts is rebuilt in `copy`, and its entries get the overlays. Returns the commands for those.
   */
  const rebuild = (source: string, place: Place, copy: string): readonly string[] => {
    const stats = lstatSync(place.path);
    if (!stats.isDirectory()) {
      copyFile(place.path, copy, stats);
      return [];
    }
    makeLike(copy, stats);
    // The run's own mounts are in a place that is bound again.
    const isHidden = (point: string): boolean => place.kind !== 'own' || !runs.some((one) => isWithin(point, one));
    if (!points.some((point) => point !== place.path && isWithin(point, place.path) && isHidden(point)))
      return [overlay(source, place, stats)];
    return readdirSync(place.path).flatMap((name) => {
      try {
        return rebuild(`${source}/${name}`, { ...place, path: path.join(place.path, name) }, `${copy}/${name}`);
      } catch (error) {
        // Nodes could not have read it either.
        if (place.kind === 'socketless' || /^(?:EACCES|ENOENT)$/.test(String((error as NodeJS.ErrnoException).code)))
          return [];
        throw error;
      }
    });
  };

  const commands = effective(places).flatMap((place) => {
    if (place.kind === 'empty') {
      const folder = newIn(disk);
      mkdirSync(folder);
      if (user !== undefined) lchownSync(folder, user.uid, user.gid);
      return [`mnt --bind ${folder} ${quoted(place.path)}`];
    }
    const source = namespace.pin(place.path);
    if (place.kind === 'original') return [`mnt --rbind ${source} ${quoted(place.path)}`];
    const copy = newIn(memory);
    const inside = rebuild(source, place, copy);
    return [`mnt --bind ${copy} ${quoted(place.path)}`, ...inside];
  });
  // The layers may be inside the project, where a file watcher would take each write for a change of the code.
  const hideLayers = `mnt -t tmpfs -o ro tmpfs ${quoted(layers)}`;
  await namespace.run([functions(overlayOptions()), ...commands, hideLayers].join('\n'), [], advice);
}

function makeLike(folder: string, stats: Stats): void {
  mkdirSync(folder);
  chmodSync(folder, stats.mode);
  ownLike(folder, stats);
}

/** A socket becomes an empty file, on which the original can be mounted. */
function copyFile(file: string, copy: string, stats: Stats): void {
  if (stats.isFile() || stats.isSymbolicLink())
    cpSync(file, copy, { verbatimSymlinks: true, preserveTimestamps: true });
  else writeFileSync(copy, '');
  ownLike(copy, stats);
}

function ownLike(file: string, { uid, gid }: Stats): void {
  try {
    lchownSync(file, uid, gid);
  } catch {
    // The namespace of an ordinary user knows no other users.
  }
}
