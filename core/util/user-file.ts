/**
 * Reads the files that a user gives, each up to the limit of its kind. A dump in the place of one would keep its parser
 * busy for minutes. Only histories have no such limit: `history/text-file.ts` reads them in pieces.
 */
import { closeSync, existsSync, fstatSync, openSync, readSync, statSync } from 'node:fs';
import { decodeText } from './decode-text.ts';

/** `docs/reference/run-files.md#limits-on-your-files` states these. */
const kibMax = {
  startup: 128,
  yaml: 512,
  sql: 512,
  manifest: 1024,
  credentials: 16_384,
  code: 16_384,
  schedule: 16_384,
};

export type FileKind = keyof typeof kibMax;

export class FileTooLargeError extends Error {}

function refuseSize(file: string, kind: FileKind, bytes: number, atLeast = ''): void {
  const kib = Math.ceil(bytes / 1024);
  if (kib > kibMax[kind])
    throw new FileTooLargeError(
      `${file} has ${atLeast}${kib} KiB, and the limit is ${kibMax[kind]} KiB; remove what doesn't belong there`,
    );
}

/** For a file that another program reads. That one says so if the file is missing. */
export function refuseTooLarge(file: string, kind: FileKind): void {
  if (existsSync(file)) refuseSize(file, kind, statSync(file).size);
}

export function readUserBytes(file: string, kind: FileKind): Buffer {
  const descriptor = openSync(file, 'r');
  try {
    refuseSize(file, kind, fstatSync(descriptor).size);
    // A pipe or a device tells no size, and may never end.
    const parts: Buffer[] = [];
    for (let total = 0; ;) {
      const part = Buffer.allocUnsafe(64 * 1024);
      const length = readSync(descriptor, part);
      if (length === 0) return Buffer.concat(parts);
      parts.push(part.subarray(0, length));
      total += length;
      refuseSize(file, kind, total, 'at least ');
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Without a byte-order mark, and with `\n` for each kind of line end. */
export const readUserFile = (file: string, kind: FileKind): string => textOf(readUserBytes(file, kind));

const textOf = (bytes: Buffer): string => decodeText(bytes).replace(/\r\n?/g, '\n');

/** Empty if the file is missing or can't be read. One that is too large is still refused. */
export function readOptionalFile(file: string, kind: FileKind): string {
  try {
    return statSync(file).isFile() ? readUserFile(file, kind) : '';
  } catch (error) {
    if (error instanceof FileTooLargeError) throw error;
    return '';
  }
}

/** A dotenv file or a Procfile, empty if there is none. Throws for UTF-16, which their other readers would skip. */
export function readStartupFile(file: string): string {
  // `.env` is also a usual name for the folder of a Python environment.
  if (!existsSync(file) || statSync(file).isDirectory()) return '';
  const bytes = readUserBytes(file, 'startup');
  if (bytes.includes(0)) throw new Error(`${file} is in UTF-16, or is not text; save it as UTF-8`);
  return textOf(bytes);
}
