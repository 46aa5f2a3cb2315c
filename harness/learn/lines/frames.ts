/** From a place in a script that runs to a line of a source file, through its source map. */
import { SourceMap, type SourceMapPayload, type SourceMapping } from 'node:module';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RawFrame, Script } from './notes.ts';
import { isOfLibrary, type ProjectFiles } from './project-files.ts';

export interface Frame {
  /** As in `CallSite`. */
  readonly file: string;
  readonly line: number;
  /** Of its function, as the script calls it. */
  readonly name: string;
  readonly isLibrary: boolean;
  /** The text of the file. */
  text(): Promise<string | undefined>;
}

type Source = Pick<Frame, 'file' | 'isLibrary' | 'text'>;
type Locate = (line: number, column: number) => Promise<(Source & Pick<Frame, 'line'>) | undefined>;

interface Payload extends Partial<SourceMapPayload> {
  readonly sections?: readonly { readonly offset: { line: number; column: number }; readonly map: Payload }[];
}

/** A bundler's output is neither the project's code nor a library's. */
const isBundle = (file: string, text: string): boolean =>
  /\/\.(?:next|nuxt|output)[^/]*\//.test(file) || /.{2000}/.test(text);

function cached<Key, Value>(make: (key: Key) => Value): (key: Key) => Value {
  const known = new Map<Key, Value>();
  return (key) => (known.has(key) ? known : known.set(key, make(key))).get(key) as Value;
}

/** `read`: a file as the node sees it. The result gives `undefined` for a place that has no line in any source. */
export function frameFinder(
  read: (file: string) => Promise<string | undefined>,
  project: ProjectFiles,
): (frame: RawFrame) => Promise<Frame | undefined> {
  const textOf = cached((file: string) => read(file).catch(() => undefined));

  async function sourceAt(file: string, content?: string): Promise<Source | undefined> {
    const isLibrary = isOfLibrary(file);
    const text = async (): Promise<string | undefined> => content ?? textOf(file);
    // Most frames are of libraries, and few of those are shown.
    if (isLibrary) return { file: project.ofLibrary(file), isLibrary, text };
    const known = await text();
    const own = project.find(file, known);
    if (own !== undefined) return { file: own, isLibrary, text: async () => known ?? project.read(own) };
    return known === undefined ? undefined : { file: file.replace(/^\/+/, ''), isLibrary, text };
  }

  async function mapped(url: string, script: string): Promise<Locate | undefined> {
    const inline = /^data:[^,]*?(;base64)?,(.*)$/s.exec(url);
    const file = inline ? script : pathOf(url, path.posix.dirname(script));
    const [, isBase64, data = ''] = inline ?? [];
    const text = inline
      ? isBase64
        ? Buffer.from(data, 'base64').toString()
        : decodeURIComponent(data)
      : await textOf(file);
    if (text === undefined) return undefined;
    const open = cached((payload: Payload) => new SourceMap({ ...payload, sourceRoot: '' } as SourceMapPayload));
    const sourceIn = cached((payload: Payload) =>
      cached((name: string) => {
        const content = payload.sourcesContent?.[payload.sources?.indexOf(name) ?? -1] ?? undefined;
        const rooted = payload.sourceRoot && !name.includes('://') ? `${payload.sourceRoot}/${name}` : name;
        return sourceAt(pathOf(rooted, path.posix.dirname(file)), content);
      }),
    );
    const locate = async (payload: Payload, line: number, column: number): ReturnType<Locate> => {
      if (payload.sections !== undefined) {
        const { offset, map } =
          payload.sections.findLast(({ offset: at }) => at.line < line || (at.line === line && at.column <= column)) ??
          {};
        return offset && map && locate(map, line - offset.line, column - (line === offset.line ? offset.column : 0));
      }
      const entry: Partial<SourceMapping> = open(payload).findEntry(line, column);
      // Otherwise it is the last entry of an earlier line.
      if (entry.generatedLine !== line || entry.originalSource === undefined) return undefined;
      const source = await sourceIn(payload)(entry.originalSource);
      return source && { ...source, line: (entry.originalLine ?? 0) + 1 };
    };
    const whole = JSON.parse(text) as Payload;
    return (line, column) => locate(whole, line - 1, column - 1);
  }

  async function locatorOf({ file, map }: Script): Promise<Locate | undefined> {
    if (file === undefined) return undefined;
    if (map !== undefined) return mapped(map, file);
    if (!isOfLibrary(file)) {
      const text = (await textOf(file)) ?? '';
      const url = /^\/\/# sourceMappingURL=(\S+)\s*$/.exec(
        text.slice(Math.max(0, text.lastIndexOf('//# sourceM'))),
      )?.[1];
      // Next.js writes maps that its scripts don't name.
      const found = await mapped(url ?? `${path.posix.basename(file)}.map`, file);
      if (found !== undefined || isBundle(file, text)) return found;
    }
    const source = await sourceAt(file);
    return async (line) => source && { ...source, line };
  }

  const locators = cached((key: string) => locatorOf(JSON.parse(key) as Script).catch(() => undefined));
  const ofScript = cached((script: Script) => locators(JSON.stringify(script)));
  return async ({ script, line, column, name }) => {
    const found = await (await ofScript(script))?.(line, column);
    return found && { ...found, name };
  };
}

/** Bundlers have schemes of their own, as in `webpack://shop/./app/page.js`. Only the end of such a path is true. */
function pathOf(url: string, folder: string): string {
  if (url.startsWith('file:')) return fileURLToPath(url);
  const rest = /^[\w-]+:\/\/[^/]*\/(?:\/?\[project\])?([^?]*)/.exec(url)?.[1];
  if (rest !== undefined) return path.posix.join('/', rest);
  return path.posix.resolve(folder, /%[\dA-F]{2}/.test(url) ? decodeURIComponent(url) : url);
}
