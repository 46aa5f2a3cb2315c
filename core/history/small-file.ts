/** Reads files that people write by hand. A dump in the place of one would keep its parser busy for minutes. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { decodeText } from './text-file.ts';

function bytesOf(file: string, kibMax: number): Buffer {
  const kib = Math.ceil(statSync(file).size / 1024);
  if (kib > kibMax)
    throw new Error(`${file} has ${kib} KiB, and the limit is ${kibMax} KiB; remove what doesn't belong there`);
  return readFileSync(file);
}

/** In UTF-8 or UTF-16. Throws if it is larger. */
export const readSmallFile = (file: string, kibMax: number): string => decodeText(bytesOf(file, kibMax));

/** A dotenv file or a Procfile, empty if there is none. Throws for UTF-16, which their other readers would skip. */
export function readStartupFile(file: string): string {
  // `.env` is also a usual name for the folder of a Python environment.
  if (!existsSync(file) || statSync(file).isDirectory()) return '';
  const bytes = bytesOf(file, 128);
  if (bytes.includes(0)) throw new Error(`${file} is in UTF-16, or is not text; save it as UTF-8`);
  return decodeText(bytes)
    .replace(/^\uFEFF/, '')
    .replace(/\r\n?/g, '\n');
}
