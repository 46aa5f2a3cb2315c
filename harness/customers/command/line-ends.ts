/** A shell takes the CR of a CRLF for a part of the line's last word, and its errors don't show that character. */
import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';

const scriptBytesMax = 2 ** 20;

/** The script of this command, if it has such line ends. */
export function scriptWithCrlf([program = '', ...args]: readonly string[]): string | undefined {
  if (!/^(?:ba|da|a|k|z)?sh$/.test(path.basename(program)))
    return /^#!.*\r\n/.test(textOf(program)) ? program : undefined;
  const script = args.find((one) => textOf(one) !== '');
  return script !== undefined && textOf(script).includes('\r\n') ? script : undefined;
}

function textOf(file: string): string {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= scriptBytesMax ? readFileSync(file, 'utf8') : '';
  } catch {
    // Most arguments are no files.
    return '';
  }
}
