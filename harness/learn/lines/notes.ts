/** Reads what the hooks have noted: a file for each process, with a line of JSON for each script and each write. */

/** Absent `file`: the script is not what is on disk, so the source of its lines is unknown. */
export interface Script {
  readonly file?: string;
  /** The URL of the source map of a script that was compiled in memory. */
  readonly map?: string;
}

export interface RawFrame {
  readonly script: Script;
  readonly line: number;
  readonly column: number;
  readonly name: string;
}

/** A callback of the event loop. The frames behind it have scheduled it, or with `isOpening` have made the socket. */
export interface Gate {
  readonly gate: string;
  readonly isOpening: boolean;
}

export interface Write {
  /** As they went into the socket, before TLS. */
  readonly bytes?: Buffer;
  /** Instead, where a library of C writes. */
  readonly sql?: string;
  /** It stands for any number of such statements. */
  readonly isRepeated?: boolean;
  /** Innermost first. */
  readonly stack: readonly (RawFrame | Gate)[];
}

type NotedFrame = readonly [script: number | string, line: number, column: number, name: string];

interface Note extends Script, Pick<Write, 'sql' | 'isRepeated'> {
  readonly script?: number;
  readonly socket?: number | string;
  readonly bytes?: string;
  /** Absent: the same as the last. */
  readonly stack?: readonly (NotedFrame | { readonly gate: number; readonly isOpening: boolean })[];
}

/** The last line may not be complete. */
const linesOf = (text: string): readonly string[] => text.split('\n').slice(0, -1);
const listsModules = (line: string): boolean => line.startsWith('{"modules":');

/** The paths or URLs of what the processes have loaded. A hook lists them if a file `modules` lies beside it. */
export const modulesIn = (texts: readonly string[]): readonly string[] =>
  texts
    .flatMap(linesOf)
    .filter(listsModules)
    .flatMap((line) => (JSON.parse(line) as { modules: string[] }).modules);

/** The writes of each socket, in their order. `texts`: the files of one node. */
export function socketsIn(texts: readonly string[]): readonly (readonly Write[])[] {
  return texts.flatMap((text, process) => {
    const scripts = new Map<number | string, Script>();
    const sockets = new Map<number | string, Write[]>();
    const scriptOf = (key: number | string): Script => {
      if (!scripts.has(key)) scripts.set(key, typeof key === 'string' ? { file: key } : {});
      return scripts.get(key) as Script;
    };
    let stack: Write['stack'] = [];
    for (const line of linesOf(text).filter((one) => !listsModules(one))) {
      const { script, socket = 0, bytes, stack: noted, ...rest } = JSON.parse(line) as Note;
      if (script !== undefined) {
        scripts.set(script, rest);
        continue;
      }
      stack =
        noted?.map((one) =>
          'gate' in one
            ? { ...one, gate: `${process} ${one.gate}` }
            : { script: scriptOf(one[0]), line: one[1], column: one[2], name: one[3] },
        ) ?? stack;
      if (!sockets.has(socket)) sockets.set(socket, []);
      sockets
        .get(socket)
        ?.push({ ...rest, stack, ...(bytes !== undefined && { bytes: Buffer.from(bytes, 'base64') }) });
    }
    return [...sockets.values()];
  });
}
