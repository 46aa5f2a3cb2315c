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
import { isOfSystem } from '../volumes/system-folders.ts';
import type { MountNamespace } from './mount-namespace.ts';
import { holderOf, type Mount } from './mount-table.ts';
import { mountsOf } from './socket-table.ts';
import { makeWritable } from './writable.ts';

export interface Place {
  /** A real path. A place inside another one wins. */
  readonly path: string;
  /**
   * `private`: an overlay, or the run is refused.
   * `socketless`: an overlay where that is possible. `original`: the machine's own folder or file. `empty`: a new
   * folder. `scratch`: an overlay, or else read-only. `read-only`: for `/`, and so for all that has no other place.
   */
  readonly kind: 'private' | 'socketless' | 'original' | 'empty' | 'scratch' | 'read-only';
}

/**
 * `overlay LOWER TARGET OPTIONS LAYER…` takes the first layer that works: not every file system can be an upper one,
 * such as NFS, or the overlay of a container. Paths stay as they are given, because they lead beneath other mounts.
 */
const functions = `
  mnt() { mount --no-mtab --no-canonicalize "$@"; }
  overlay() (
    exec 3<"$1"; target=$2; options=$3; shift 3
    for layer; do
      said=$(mnt -t overlay -o "lowerdir=/proc/self/fd/3,upperdir=$layer/upper,workdir=$layer/work,$options" overlay "$target" 2>&1) && exit
    done
    echo "$target can't have an overlay: $said" >&2; exit 1
  )`;

const advice =
  'nothing was started, because your files would not be safe; an ordinary user needs Linux 5.11 or newer. Or let the services change that folder, with --mount-as-is (`mountAsIs` in a target)';

/** In a `scratch` folder that is rebuilt, a larger file is read-only, since its copy would be in memory. */
const copyBytesMax = 1024 ** 2;

/** Only the machine's root may set the extended attributes with which an overlay can rename a folder. */
const overlayOptions = (): string =>
  /^\s*0\s+0\s+4294967295/.test(readFileSync('/proc/self/uid_map', 'utf8')) ? 'redirect_dir=on' : 'userxattr';

/** Outermost first, without those that change nothing. Of two places with one path, the later counts. */
export function effective(places: readonly Place[]): readonly Place[] {
  const distinct = [...new Map(places.map((place) => [place.path, place])).values()];
  distinct.sort((a, b) => a.path.length - b.path.length);
  return distinct.filter(({ path: inner, kind }, index) => {
    const around = distinct.slice(0, index).findLast((outer) => isWithin(inner, outer.path));
    return kind === 'scratch' || kind !== (around?.kind ?? 'original');
  });
}

/** `layers`: a real path in an `original` place. It is made, and gets what nodes write. `runs`: no node's folders. */
export async function mountOverlays(
  namespace: MountNamespace,
  places: readonly Place[],
  layers: string,
  runs: readonly string[],
): Promise<void> {
  const mounts = mountsOf(process.pid);
  const points = mounts.map(({ point }) => point);
  const isSealed = places.some(({ kind }) => kind === 'read-only');
  const mounted = effective(places).filter(({ kind }) => kind !== 'read-only');
  const options = overlayOptions();
  const bindReadOnly = (source: string, target: string): string =>
    `if mnt --bind ${quoted(source)} ${quoted(target)}; then ${readOnly(target, mounts)}; else test ! -e ${quoted(source)}; fi`;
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
    const candidates = (kind === 'socketless' || isOfSystem(target) ? [memory] : [disk, memory]).map(newIn);
    for (const layer of candidates) {
      mkdirSync(`${layer}/work`, { recursive: true });
      makeLike(`${layer}/upper`, stats);
      if (kind === 'private' && user !== undefined) makeWritable(target, `${layer}/upper`, user, [layers, ...runs]);
    }
    const both = `${quoted(source)} ${quoted(target)}`;
    const command = (more = ''): string => `overlay ${both} ${options}${more} ${candidates.join(' ')}`;
    if (kind === 'private') return command();
    const otherwise = isSealed ? bindReadOnly(source, target) : `mnt --rbind ${both} || true`;
    // Without `volatile`, which came with Linux 5.10, the end of each overlay waits until the whole disk is flushed.
    return `${command(',volatile')} || ${command()} || ${otherwise}`;
  };

  /**
   * An overlay would hide the mounts inside its folder, and the kernel refuses it to an ordinary user then. So a folder
   * with mounts is rebuilt in `copy`, and its entries get the overlays. Returns the commands for those.
   */
  const rebuild = (source: string, place: Place, copy: string): readonly string[] => {
    const stats = lstatSync(place.path);
    if (place.kind === 'scratch' && stats.isFile() && stats.size > copyBytesMax) {
      writeFileSync(copy, '');
      return [bindReadOnly(source, place.path)];
    }
    if (!stats.isDirectory()) {
      copyFile(place.path, copy, stats);
      return [];
    }
    makeLike(copy, stats);
    // The run's own mounts are in a place that is bound again.
    const isHidden = (point: string): boolean => place.kind !== 'scratch' || !runs.some((one) => isWithin(point, one));
    if (!points.some((point) => point !== place.path && isWithin(point, place.path) && isHidden(point)))
      return [overlay(source, place, stats)];
    return readdirSync(place.path).flatMap((name) => {
      try {
        return rebuild(`${source}/${name}`, { ...place, path: path.join(place.path, name) }, `${copy}/${name}`);
      } catch (error) {
        // Nodes could not have read it either.
        if (
          ['socketless', 'scratch'].includes(place.kind) ||
          /^(?:EACCES|ENOENT)$/.test(String((error as NodeJS.ErrnoException).code))
        )
          return [];
        throw error;
      }
    });
  };

  const commands = mounted.flatMap((place) => {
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
    // An overlay that covers the whole folder needs no copy, which would hide `mount` itself if it is in there.
    if (lstatSync(copy).isDirectory() && readdirSync(copy).length === 0 && inside.length > 0) return inside;
    return [`mnt --bind ${copy} ${quoted(place.path)}`, ...inside];
  });
  // The layers may be inside the project, where a file watcher would take each write for a change of the code.
  const hideLayers = `mnt -t tmpfs -o ro tmpfs ${quoted(layers)}`;
  // Last, because a bind mount inherits the flag.
  const seals = isSealed ? sealsOutside(mounted, mounts) : [];
  await namespace.run([functions, ...commands, hideLayers, ...seals].join('\n'), [], advice);
}

/** Only in this namespace. The kernel refuses it to an ordinary user who doesn't repeat the mount's restrictions. */
function readOnly(point: string, mounts: readonly Mount[]): string {
  const kept = holderOf(point, mounts)?.flags.filter((flag) => /^no(?:suid|dev|exec)$/.test(flag)) ?? [];
  return `mnt -o ${['remount,bind,ro', ...kept].join(',')} none ${quoted(point)}`;
}

/** The commands that make all other mounts read-only. One may fail only if no path leads to its mount. */
function sealsOutside(places: readonly Place[], mounts: readonly Mount[]): readonly string[] {
  return mounts
    .filter(({ point, flags }) => flags.includes('rw') && (point === '/' || !isOfSystem(point)))
    .filter(({ point }) => !places.some((place) => isWithin(point, place.path)))
    .map(({ point }) => `${readOnly(point, mounts)} || if mountpoint -q ${quoted(point)}; then exit 1; fi`);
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
