/** Finds the here-documents of an instruction in a Dockerfile, by the rules of BuildKit's parser. */
import { wordsIn } from './services.ts';

/** Words with their quotes, so `"a <<EOF"` is one. Spaces after `<<` don't end a word. */
const words = /(?:<<\s*|[^\s"'\\]|\\.|"(?:[^"\\]|\\.)*"|'[^']*')+/g;
const opening = /^\d*<<(-?)\s*([^<]+)$/;

/** How many lines after an instruction, beginning at `from`, belong to its here-documents and are no instructions. */
export function linesOfHereDocuments(instruction: string, lines: readonly string[], from: number): number {
  if (!/^(?:ONBUILD\s+)?(?:RUN|COPY|ADD)\s/i.test(instruction)) return 0;
  let count = 0;
  for (const word of instruction.match(words) ?? []) {
    const [, dash, quoted] = opening.exec(word) ?? [];
    if (quoted === undefined) continue;
    const [delimiter] = wordsIn(quoted);
    const isEnd = (line: string): boolean => (dash === '-' ? line.replace(/^\t+/, '') : line) === delimiter;
    // What never ends is none: older builders pass the `<< 2` of `$((1 << 2))` to the shell, and newer ones refuse it.
    count += lines.slice(from + count).findIndex(isEnd) + 1;
  }
  return count;
}
