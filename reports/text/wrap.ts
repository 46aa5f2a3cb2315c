/** Breaks text into lines for the terminal. */

/** At most `maxLines` lines. What doesn't fit is left out, and an ellipsis shows it. */
export function wrapText(text: string, width: number, maxLines: number): readonly string[] {
  const words = text.split(/\s+/).flatMap((word) => (word.length <= width ? [word] : piecesOf(word, width)));
  const lines = brokenLines(words, width);
  if (lines.length <= maxLines) return lines;
  const kept = lines.slice(0, maxLines);
  return [...kept.slice(0, -1), `${(kept.at(-1) ?? '').slice(0, width - 2)} …`];
}

/**
 * A shell command. Each line but the last ends with a backslash, so that all of them can be pasted together. A flag
 * stays with its value.
 */
export function wrapCommand(command: string, width: number): readonly string[] {
  // Within quotes a backslash would become part of the value.
  if (command.includes("'")) return [command];
  const parts = command.split(/ (?=--?[a-z]|-- )/);
  const lines = brokenLines(parts, width - 4);
  return lines.map(
    (line, position) => `${position === 0 ? '' : '  '}${line}${position < lines.length - 1 ? ' \\' : ''}`,
  );
}

/** Puts as many words on each line as fit. A longer word gets a line of its own. */
export function brokenLines(words: readonly string[], width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of words) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

/** A value without spaces can be longer than a line. */
function piecesOf(word: string, length: number): readonly string[] {
  return Array.from({ length: Math.ceil(word.length / length) }, (_, position) =>
    word.slice(position * length, (position + 1) * length),
  );
}
