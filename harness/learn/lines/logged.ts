/** Reads the stack that a service has logged when the connection of one of its requests was reset. */
import type { Frame } from './frames.ts';
import { isOfLibrary, type ProjectFiles } from './project-files.ts';

/** Not "is closed": that is said to later requests, which find the connection dead. */
const tellsOfReset =
  /reset|ECONNRESET|\bEOF|broken pipe|I\/O error|unexpectedly|(?:lost|aborted|terminated) connection|connection (?:was )?(?:lost|aborted|terminated)|remote end closed|gone away|link failure|hang up|reading from stream|could not receive/i;

const formats = [
  // The JVM names only the file, and its package tells the folder.
  /^\s*at (?:\S*\/)?(?<folder>(?:\w+\.)*)[\w$]+\.(?<name>[\w$<>]+)\((?<file>\w+\.\w+):(?<line>\d+)\)/,
  // .NET
  /^\s*at \S*?(?<name>\w+)\(.*\) in (?<file>.+):line (?<line>\d+)/,
  // JavaScript
  /^\s*at (?:async )?(?:(?<name>.+) \()?(?:file:\/\/)?(?<file>\/.+?):(?<line>\d+):\d+\)?(?: \{)?$/,
  // Ruby
  /^\s*(?:from )?(?<file>\S+\.rb):(?<line>\d+):in [`'](?<name>[^']+)'/,
  // PHP names what the line calls.
  /#\d+ (?<file>\S+\.php)\((?<line>\d+)\): /,
  /^\s*File "(?<file>.+\.py)", line (?<line>\d+), in (?<name>\S+)/,
];
const inStack = /^\s+\S|^#\d/;

interface Logged {
  readonly text: string[];
  readonly frames: { readonly file: string; readonly line: number; readonly name: string }[];
  readonly isCause: boolean;
}

function frameIn(text: string): Logged['frames'][number] | undefined {
  const { folder = '', file, line, name = '' } = formats.map((one) => one.exec(text)).find(Boolean)?.groups ?? {};
  return file === undefined ? undefined : { file: folder.replaceAll('.', '/') + file, line: Number(line), name };
}

/** Each with the lines that may hold its message, and with its innermost frame first. */
function stacksIn(log: string): readonly Logged[] {
  const lines = log.split(/\r?\n/);
  const stacks: Logged[] = [];
  for (let at = 0, lastEnd = 0; at < lines.length; at += 1) {
    if (frameIn(lines[at] ?? '') === undefined && !/^\s+at /.test(lines[at] ?? '')) continue;
    const length = lines.slice(at).findIndex((one, index) => index > 0 && !inStack.test(one) && !frameIn(one));
    const end = length === -1 ? lines.length : at + length;
    const own = lines.slice(at, end);
    const frames = own.flatMap((one) => frameIn(one) ?? []);
    const before = lines.slice(Math.max(lastEnd, at - 4), at);
    // Python prints the innermost frame last, and then the error.
    const isPython = /^\s*File "/.test(own[0] ?? '');
    const text = isPython ? lines.slice(end, end + 1) : [...before, own[0] ?? ''];
    const isCause = before.some((one) => one.startsWith('Caused by'));
    stacks.push({ text: [...text, ...own.filter(isRollback)], frames: isPython ? frames.reverse() : frames, isCause });
    at = end - 1;
    lastEnd = end;
  }
  return stacks;
}

const isRollback = (text: string): boolean => /\broll_?back\b/i.test(text);

/** The team's own frames, innermost first. None if the log has several such errors from different lines. */
export function framesInLog(log: string, project: ProjectFiles): readonly Frame[] {
  const own = stacksIn(log).map(({ frames, ...stack }) => ({
    ...stack,
    frames: frames.flatMap(({ file: logged, line, name }): Frame | [] => {
      const file = isOfLibrary(logged) ? undefined : project.find(logged);
      return file === undefined ? [] : { file, line, name, isLibrary: false, text: async () => project.read(file) };
    }),
  }));
  const lineOf = ({ file, line }: Frame): string => project.read(file)?.split('\n')[line - 1] ?? '';
  const found = own.filter(({ text, frames: [first] }, at) => {
    const later = own.slice(at + 1);
    const end = later.findIndex(({ isCause }) => !isCause);
    // An error that wraps another was made where that was caught.
    const isWrapper = (end === -1 ? later : later.slice(0, end)).some(({ frames }) => frames.length > 0);
    // A ROLLBACK fails on the same connection, and may hide the first error.
    const isLater = text.some(isRollback) || (first !== undefined && isRollback(lineOf(first)));
    const isThrown = first !== undefined && /\b(?:throw|raise)\b/.test(lineOf(first));
    return first && !isWrapper && !isLater && !isThrown && text.some((one) => tellsOfReset.test(one));
  });
  const places = new Set(found.map(({ frames: [first] }) => `${first?.file}:${first?.line}`));
  return places.size === 1 ? (found[0]?.frames ?? []) : [];
}
