/** Finds the command lines that a Markdown page shows: in fenced and indented blocks, and in inline code. */

export interface ShownCommand {
  /** The page and line, for example `README.md:27`. */
  readonly place: string;
  /** The words after `harness`; of a fragment such as `--nemesis kill`, all of them. */
  readonly words: readonly string[];
  /** Inline code that begins with a flag: a part of some command. */
  readonly isFragment: boolean;
}

interface Code {
  readonly line: number;
  readonly text: string;
  readonly isInline: boolean;
}

const fence = /^\s*(`{3,}|~{3,})/;

/** `page` names the file in `place`. */
export function commandsIn(page: string, markdown: string): readonly ShownCommand[] {
  return codeIn(markdown).flatMap(({ line, text, isInline }): readonly ShownCommand[] => {
    const place = `${page}:${line}`;
    if (isInline && /^--[a-z]/.test(text)) return [{ place, words: wordsOf(text)[0] ?? [], isFragment: true }];
    return wordsOf(text).flatMap((words) => {
      const command = afterHarness(words);
      return command === undefined || command.length === 0 ? [] : [{ place, words: command, isFragment: false }];
    });
  });
}

function codeIn(markdown: string): readonly Code[] {
  const found: Code[] = [];
  let openFence: string | undefined;
  /** Where a block line ended in a backslash, the command that the next line continues. */
  let begun: { readonly line: number; readonly text: string } | undefined;
  for (const [index, text] of markdown.split('\n').entries()) {
    const [, mark] = fence.exec(text) ?? [];
    if (mark !== undefined && (openFence === undefined || mark === openFence)) {
      openFence = openFence === undefined ? mark : undefined;
    } else if (openFence !== undefined || /^(?: {4}|\t)/.test(text)) {
      const whole = { line: begun?.line ?? index + 1, text: `${begun?.text ?? ''}${text.replace(/\\$/, ' ')}` };
      begun = text.endsWith('\\') ? whole : undefined;
      if (begun === undefined) found.push({ ...whole, isInline: false });
    } else {
      for (const [, inline = ''] of text.matchAll(/`([^`]+)`/g))
        found.push({ line: index + 1, text: inline, isInline: true });
    }
  }
  return found;
}

/** The words of each command in a line, as a shell reads them: quotes are taken off, a comment ends the line. */
function wordsOf(line: string): readonly (readonly string[])[] {
  const commands: string[][] = [[]];
  for (const [word] of line.matchAll(/&&|\|\|?|;|<[^<>]+>|>>?|(?:'[^']*'|"[^"]*"|[^\s'"|;>&]|&(?!&))+/g)) {
    if (word.startsWith('#')) break;
    if (/^(?:&&|\|\|?|;|>>?)$/.test(word)) commands.push([]);
    else
      commands
        .at(-1)
        ?.push(
          word.replaceAll(/'([^']*)'|"([^"]*)"/g, (_, single: string | undefined, double = '') => single ?? double),
        );
  }
  return commands;
}

/** Nothing but an environment variable, `npx` or the `- run:` of a workflow may stand before the command. */
function afterHarness(words: readonly string[]): readonly string[] | undefined {
  const at = words.indexOf('harness');
  const isCommand = words.slice(0, at).every((word) => /^(?:\$|-|run:|npx|[A-Z_]+=.*)$/.test(word));
  return at >= 0 && isCommand ? words.slice(at + 1) : undefined;
}
