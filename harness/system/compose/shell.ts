/** The words of commands, and the scripts that `sh -c` gets among them. */

export const quoted = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;

/** `undefined` unless the script is one command of plain words. */
export function wordsOfScript(script: string): readonly string[] | undefined {
  if (!/^\s*[\w./-]+(?: [\w ./:=,@+-]*)?$/.test(script)) return undefined;
  return script
    .trim()
    .replace(/^exec +/, '')
    .split(/ +/);
}

/** `before`: the word before it. */
export const isScript = (word: string, before = ''): boolean => /^-[a-z]*c$/.test(before) && /\s/.test(word);

const pathsInScript = /(?<=^|[\s=<>(;&|])(["']?)([\w./@+-]+)\1(?=$|[\s;&|)<>])/g;

/**
 * Applies `change` to whatever may be a path: to a word, to what follows its `=`, or to each such part of a script.
 */
export function withPaths(word: string, change: (given: string) => string, before = ''): string {
  if (!isScript(word, before))
    return word.replace(
      /^([\w.-]+=)?(.+)$/s,
      (_, name: string | undefined, given: string) => (name ?? '') + change(given),
    );
  return word.replace(pathsInScript, (whole, _, given: string, at: number) => {
    const changed = change(given);
    if (changed === given) return whole;
    // Within a longer string, further quotes would become a part of the path.
    const isInString = /["']/.test(word.slice(0, at).replace(/\\.|"(?:[^"\\]|\\.)*"|'[^']*'/gs, ''));
    return isInString && /^[\w ./@+-]+$/.test(changed) ? whole.replace(given, changed) : quoted(changed);
  });
}

/** The absolute paths in a command, also in its script. */
export function pathsIn(command: readonly string[]): readonly string[] {
  const paths: string[] = [];
  const collect = (given: string): string => {
    if (given.startsWith('/')) paths.push(given);
    return given;
  };
  for (const [at, word] of command.entries()) withPaths(word, collect, command[at - 1]);
  return paths;
}
