/**
 * Files with one JSON value on each line. Lines are written during the run, so that the evidence survives a crash.
 *
 *     const file = openJsonLines('runs/latest/traffic.jsonl');
 *     file.append(record);
 *     await file.close();
 *     const { values, torn } = await readJsonLines('runs/latest/traffic.jsonl', (value) => value as TrafficRecord);
 */
import { close, createReadStream, fdatasync, fdatasyncSync, openSync, write, writeSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';
import { promisify } from 'node:util';
import { type Encoder, GzipEncoder, plain } from './encoding.ts';
import { uncompressed } from './text-file.ts';

/** The longest time before a line is written to the file. Many small writes cost much CPU time. */
const flushIntervalMs = 250;
/**
 * When more text than this waits in memory, it is written at once. In UTF-16 units, which are almost the same as bytes
 * for JSON.
 */
const flushThreshold = 64 * 1024;

const writeAt = promisify(write);
const dataSync = promisify(fdatasync);
const closeDescriptor = promisify(close);

/** A file that is open for appending one JSON value on each line. */
export interface JsonLinesFile {
  readonly path: string;
  /** Adds a line. Throws when an earlier line could not be written, because a run must stop when it loses evidence. */
  append(value: unknown): void;
  /** Passes all lines to the operating system, so that they survive the end of this process. */
  flush(): Promise<void>;
  /** Writes all lines to disk and closes the file. Later calls have no effect. */
  close(): Promise<void>;
}

/** Creates the file, or empties it if it exists. A file whose name ends in `.gz` is compressed. */
export function openJsonLines(path: string): JsonLinesFile {
  return new BufferedLines(path);
}

/**
 * Writes one block at a time, each to an explicit position. If the process ends during a write, the exit handler writes
 * the same bytes to the same position again, and then the remaining lines. So no line is lost, repeated or out of
 * order.
 */
class BufferedLines implements JsonLinesFile {
  readonly path: string;
  readonly #descriptor: number;
  readonly #atExit = (): void => this.#flushSync();
  readonly #encoder: Encoder;
  /** Lines that wait for the next write. */
  #lines = '';
  /** Bytes of the current write. */
  #inFlight: Buffer | undefined;
  /** How many bytes are already in the file. */
  #position = 0;
  #timer: NodeJS.Timeout | undefined;
  #writing: Promise<void> | undefined;
  #failure: Error | undefined;
  #closing: Promise<void> | undefined;

  constructor(path: string) {
    this.path = path;
    this.#descriptor = openSync(path, 'w');
    this.#encoder = path.endsWith('.gz') ? new GzipEncoder() : plain;
    process.on('exit', this.#atExit);
  }

  append(value: unknown): void {
    if (this.#closing !== undefined) throw new Error(`${this.path} is closed; nothing can be appended to it`);
    this.#throwFailure();
    this.#lines += `${JSON.stringify(value)}\n`;
    if (this.#lines.length >= flushThreshold) this.#startWriting();
    else this.#timer ??= setTimeout(() => this.#startWriting(), flushIntervalMs).unref();
  }

  async flush(): Promise<void> {
    this.#startWriting();
    await this.#writing;
    this.#throwFailure();
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    try {
      await this.flush();
      await this.#write(this.#encoder.end());
      await dataSync(this.#descriptor);
    } finally {
      process.off('exit', this.#atExit);
      await closeDescriptor(this.#descriptor);
    }
  }

  #startWriting(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    if (this.#lines !== '' && this.#failure === undefined) this.#writing ??= this.#writeAll();
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.#lines !== '') {
        const bytes = this.#encoder.encode(this.#lines);
        this.#lines = '';
        await this.#write(bytes);
      }
    } catch (cause) {
      this.#failure = new Error(`${this.path} could not be written: ${String(cause)}`, { cause });
    } finally {
      // Cleared here, not in a later `then`. An append between the two would take the finished write for a running one.
      // So it would not start a new write, and its line would stay in memory.
      this.#writing = undefined;
    }
  }

  async #write(bytes: Buffer): Promise<void> {
    for (let rest = bytes; rest.length > 0;) {
      this.#inFlight = rest;
      const { bytesWritten } = await writeAt(this.#descriptor, rest, 0, rest.length, this.#position);
      this.#position += bytesWritten;
      rest = rest.subarray(bytesWritten);
    }
    this.#inFlight = undefined;
  }

  #flushSync(): void {
    const bytes = Buffer.concat([
      this.#inFlight ?? Buffer.alloc(0),
      this.#encoder.encode(this.#lines),
      this.#encoder.end(),
    ]);
    try {
      for (let written = 0; written < bytes.length;) {
        written += writeSync(this.#descriptor, bytes, written, bytes.length - written, this.#position + written);
      }
      fdatasyncSync(this.#descriptor);
    } catch (error) {
      // An exception here would prevent the exit handlers of other files. An earlier failure has been reported already.
      if (this.#failure === undefined)
        process.stderr.write(`${this.path} could not be written completely: ${String(error)}\n`);
    }
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) throw this.#failure;
  }
}

/** The values of a file that has one JSON value on each line. */
export interface JsonLines<T> {
  readonly values: readonly T[];
  /** The last line, if a crash cut it off. It is not part of the values. */
  readonly torn?: string;
}

/**
 * Reads a whole file, also a compressed one. `parse` converts the value of each line, and throws if it is invalid. If
 * the last line has no line break and isn't JSON, a crash cut it off; it is returned as `torn`. Any other invalid line
 * throws an error with path and line number.
 */
export async function readJsonLines<T>(
  path: string,
  parse: (value: unknown, line: number) => T,
): Promise<JsonLines<T>> {
  const values: T[] = [];
  const add = (text: string): void => {
    const line = values.length + 1;
    try {
      values.push(parse(JSON.parse(text), line));
    } catch (cause) {
      const reason = cause instanceof Error ? cause.message : String(cause);
      throw new Error(`${path}:${line}: ${reason}`, { cause });
    }
  };
  let rest = '';
  const decoder = new StringDecoder('utf8');
  for await (const chunk of uncompressed(createReadStream(path, { highWaterMark: 1024 * 1024 }), 'may-be-cut-off')) {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) add(line);
  }
  rest += decoder.end();
  if (rest === '') return { values };
  if (!isJson(rest)) return { values, torn: rest };
  add(rest);
  return { values };
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
