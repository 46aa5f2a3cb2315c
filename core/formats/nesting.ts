/**
 * Finds strings and brackets in JSON and EDN without a parser. Regular expressions would run out of stack on a long
 * string.
 */

/**
 * The position of the quote that ends the string that begins at `from`. `undefined`: the string goes on after the end
 * of the text.
 */
export function stringEnd(text: string, from: number): number | undefined {
  for (let at = text.indexOf('"', from + 1); at !== -1; at = text.indexOf('"', at + 1)) {
    let backslashes = 0;
    while (text[at - 1 - backslashes] === '\\') backslashes++;
    if (backslashes % 2 === 0) return at;
  }
  return undefined;
}

export interface Nesting {
  readonly deepest: number;
  /** A string, a list or a map goes on after the end of the text. */
  readonly isUnclosed: boolean;
  readonly endsInString: boolean;
}

export function nestingOf(text: string): Nesting {
  let depth = 0;
  let deepest = 0;
  for (let at = 0; at < text.length; at++) {
    const next = text[at];
    if (next === '"') {
      const end = stringEnd(text, at);
      if (end === undefined) return { deepest, isUnclosed: true, endsInString: true };
      at = end;
    } else if (next === '[' || next === '{' || next === '(') {
      if (++depth > deepest) deepest = depth;
    } else if (next === ']' || next === '}' || next === ')') depth--;
  }
  return { deepest, isUnclosed: depth > 0, endsInString: false };
}
