/** Picks from the output of a program the lines that say why it has failed. */
import { stripVTControlCharacters } from 'node:util';

/** Of JavaScript, the JVM and .NET; Python, with its line of code; Go, with its function; Ruby; PHP. */
const frames = [
  /^.{0,80}?(?:\t| {2})(?:at \S.*(?:\)|:\d+|:line \d+)(?: \{| ~?\[.*\]|,)?|\.\.\. \d+ (?:more|common frames omitted))$/gm,
  /^ +File ".*", line \d+, in .*(?:\n {4}.*)*/gm,
  /^.*\n\t\S+\.(?:go|s):\d+.*/gm,
  /^(?:\t *(?:\d+: )?from \S.*|\S+:\d+:in [`'][^']*')$/gm,
  /^#\d+ (?:\/.*\(\d+\): .*|\{main\})$/gm,
];
const filler = /^[\s^~{}[\],]*$|^Node\.js v\d|^Traceback \(most|^Stack trace:/;
const error = /(?:Error|Exception)\b|\b(?:error|ERROR|[Ff]atal|FATAL|panic|panicked|emerg)\b/;
/** A field of an error, the code that threw it, or a package manager that says that its script has failed. */
const aboutError = /^\s+(?:[a-z]\w*: |throw |raise )|^npm |^error Command failed/;
const errorsMax = 2;
const lineLengthMax = 800;

/**
 * The last `count` lines without colours and stack frames, and the last errors above them. A line appears once, because
 * a program that is restarted repeats itself.
 */
export function errorExcerpt(output: string, count: number): readonly string[] {
  const plain = stripVTControlCharacters(output).replace(/\r\n?/g, '\n');
  const all = frames.reduce((text, frame) => text.replace(frame, ''), plain).split('\n');
  const lines = [...new Set(all.filter((line) => !filler.test(line)).reverse())].reverse();
  const errors = lines.filter((line) => error.test(line) && !aboutError.test(line)).slice(-errorsMax);
  return lines
    .filter((line, at) => at >= lines.length - count || errors.includes(line))
    .map((line) => line.slice(0, lineLengthMax));
}
