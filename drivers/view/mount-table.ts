/** Reads `/proc/<pid>/mountinfo`, to find where one mount namespace has a file of another. */
import path from 'node:path';
import { isWithin } from '../../core/util/paths.ts';

export interface Mount {
  readonly device: string;
  /** The folder or file of the device that is mounted. */
  readonly root: string;
  readonly point: string;
  /** Such as `ro` and `nosuid`. */
  readonly flags: readonly string[];
}

export function parseMounts(mountinfo: string): readonly Mount[] {
  // The kernel writes a space as \040.
  const unescaped = (field: string): string =>
    field.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
  return mountinfo.split('\n').flatMap((line) => {
    const [, , device, root, point, flags = ''] = line.split(' ').map(unescaped);
    if (device === undefined || root === undefined || point === undefined) return [];
    return [{ device, root, point, flags: flags.split(',') }];
  });
}

/** The mount on which a file lies. The sort is stable, so of several on one point the latest counts. */
export const holderOf = (file: string, mounts: readonly Mount[]): Mount | undefined =>
  mounts
    .filter(({ point }) => isWithin(file, point))
    .sort((a, b) => a.point.length - b.point.length)
    .at(-1);

/** All paths under which a process with the mounts `ours` has what one with the mounts `theirs` calls `file`. */
export function translate(file: string, theirs: readonly Mount[], ours: readonly Mount[]): readonly string[] {
  const holder = holderOf(file, theirs);
  if (holder === undefined) return [];
  const onDevice = path.join(holder.root, path.relative(holder.point, file));
  return ours
    .filter(({ device, root }) => device === holder.device && isWithin(onDevice, root))
    .map(({ root, point }) => path.join(point, path.relative(root, onDevice)));
}
