/** Tells which of the user's files have changed while services could write to them. */
import { readlinkSync } from 'node:fs';
import path from 'node:path';
import { isWithin } from '../../core/util/paths.ts';

const listWithinMs = 20_000;
const namedMax = 10;

/** The size and the time of each file. `undefined`: the list is not complete. */
async function listFiles(
  roots: readonly string[],
  leftOut: readonly string[],
): Promise<Map<string, string> | undefined> {
  const literal = (file: string): string => file.replace(/[\\*?[]/g, '\\$&');
  // These two are large, and hold none of the user's data.
  const skipped = [
    '-name',
    '.git',
    '-o',
    '-name',
    'node_modules',
    ...leftOut.flatMap((one) => ['-o', '-path', literal(one)]),
  ];
  const { execa } = await import('execa');
  const { stdout, exitCode, isMaxBuffer } = await execa(
    'find',
    [...roots, '(', ...skipped, ')', '-prune', '-o', '-type', 'f,l', '-printf', '%p\\0%s %T@\\0'],
    { reject: false, timeout: listWithinMs },
  );
  // It ends with 1 if a folder is missing or closed, and has listed the others then.
  if (exitCode === undefined || exitCode > 1 || isMaxBuffer) return undefined;
  return new Map([...stdout.matchAll(/([^\0]+)\0([^\0]+)\0/g)].map(([, file = '', state = '']) => [file, state]));
}

/** The harness's own output may be redirected into the project. */
const ownOutput = (): readonly string[] => [1, 2].map((descriptor) => readlinkSync(`/proc/self/fd/${descriptor}`));

/** All paths are real ones. The result resolves with a remark, if there is something to tell. */
export async function watchFiles(
  folders: readonly string[],
  leftOut: readonly string[],
): Promise<() => Promise<string | undefined>> {
  const roots = [...new Set(folders)].filter((one) => !folders.some((other) => other !== one && isWithin(one, other)));
  const list = async () =>
    roots.length === 0 ? new Map<string, string>() : listFiles(roots, [...leftOut, ...ownOutput()]);
  const before = await list();
  const advice = 'with compose(file, { privateFiles: true }), services write to a view of their own';
  return async () => {
    const after = before && (await list());
    if (before === undefined || after === undefined)
      return `services may have changed your files in ${roots.join(', ')}, which \`find\` could not list; ${advice}`;
    const changed = [...new Set([...before.keys(), ...after.keys()])]
      .filter((file) => before.get(file) !== after.get(file))
      // Files that were there before come first, because only they can have lost something.
      .sort((a, b) => Number(before.has(b)) - Number(before.has(a)) || a.localeCompare(b))
      .map((file) => (isWithin(file, process.cwd()) ? path.relative(process.cwd(), file) : file));
    if (changed.length === 0) return undefined;
    const more = changed.length > namedMax ? ` and ${changed.length - namedMax} more` : '';
    return `your files changed while the services ran: ${changed.slice(0, namedMax).join(', ')}${more}; ${advice}`;
  };
}
