/** The scripts that the image of a SQL server runs at its first start. */
import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Mount, Service } from '../services.ts';
import type { Image } from './image.ts';

const firstStart = '/docker-entrypoint-initdb.d';

const isScript = /\.(?:sql|sh)$/;
const isCompressed = /\.sql\.(?:gz|xz|zst)$/;
const isForFirstStart = (target: string): boolean => [target, path.posix.dirname(target)].includes(firstStart);

/** What the image finds in its folder of scripts, in the order of the names. `.` is a folder that can't be read. */
function filesOf({ mounts }: Service): readonly (readonly [name: string, mount: Mount])[] {
  const files = new Map<string, Mount>();
  const folder = mounts.get(firstStart);
  const source = folder?.source;
  if (folder !== undefined && source === undefined) files.set('.', folder);
  // The engine mounts an empty folder for a source that is missing.
  if (source !== undefined && statSync(source, { throwIfNoEntry: false })?.isDirectory() === true)
    for (const name of readdirSync(source)) files.set(name, { key: 'volumes', source: path.join(source, name) });
  for (const [target, mount] of mounts)
    if (path.posix.dirname(target) === firstStart) files.set(path.posix.basename(target), mount);
  return [...files].filter(([name]) => !/^\../.test(name)).sort(([a], [b]) => (a < b ? -1 : 1));
}

/** Such scripts, and a volume for the data. */
export const isAppliedMount: Image['applies'] = (target, source) =>
  isForFirstStart(target) || (source === undefined && target.startsWith('/var/'));

/** The name in the container, whose ending says what runs it, and the file of this machine. */
export function scriptsOf(service: Service): readonly (readonly [name: string, source: string])[] {
  return filesOf(service).flatMap(([name, { source }]) =>
    isScript.test(name) && source !== undefined ? [[name, source] as const] : [],
  );
}

export function skippedScriptOf(service: Service, { runsShell } = { runsShell: true }): string | undefined {
  for (const [name, { key, source = '' }] of filesOf(service)) {
    const skips = `${service.name} would skip ${path.posix.join(firstStart, name)} of its \`${key}\`, because`;
    if (isCompressed.test(name)) return `${skips} it is compressed`;
    if (name === '.' || (isScript.test(name) && !existsSync(source))) return `${skips} it is not on this machine`;
    if (!runsShell && name.endsWith('.sh')) return `${skips} it is a shell script`;
  }
  return undefined;
}
