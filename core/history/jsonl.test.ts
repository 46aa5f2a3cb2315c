import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { buildSync } from 'esbuild';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { openJsonLines, readJsonLines } from './jsonl.ts';

let directory: string;
let path: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'seamproof-jsonl-'));
  path = join(directory, 'lines.jsonl');
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const asIs = (value: unknown): unknown => value;

describe('a file of JSON lines', () => {
  test('returns all appended values in order, across many flushes', async () => {
    const file = openJsonLines(path);
    const values = Array.from({ length: 5000 }, (_, n) => ({ n, text: 'żółć '.repeat(n % 30) }));
    for (const value of values) file.append(value);
    await file.close();
    expect(await readJsonLines(path, asIs)).toEqual({ values });
  });

  test('keeps the order when values are appended during a write', async () => {
    const file = openJsonLines(path);
    const flushes: Promise<void>[] = [];
    for (let n = 0; n < 200; n++) {
      file.append(n);
      if (n % 20 === 0) flushes.push(file.flush());
    }
    await Promise.all(flushes);
    await file.close();
    expect((await readJsonLines(path, asIs)).values).toEqual(Array.from({ length: 200 }, (_, n) => n));
  });

  test('writes soon without a flush', async () => {
    const file = openJsonLines(path);
    file.append('evidence');
    expect(readFileSync(path, 'utf8')).toBe('');
    await expect.poll(() => readFileSync(path, 'utf8'), { interval: 5 }).toBe('"evidence"\n');
    await file.close();
  });

  test.each(['lines.jsonl', 'lines.jsonl.gz'])(
    'loses no line of %s when the process exits or ends with an exception',
    async (name) => {
      path = join(directory, name);
      for (const ending of ['process.exit(3)', 'throw new Error("bug")']) {
        const script = `
        import { openJsonLines } from './jsonl.ts';
        const file = openJsonLines(${JSON.stringify(path)});
        for (let n = 0; n < 10000; n++) file.append({ n });
        await file.flush();
        // Enough lines that the process ends during a write.
        for (let n = 10000; n < 20000; n++) file.append({ n });
        ${ending};`;
        const outfile = join(directory, 'child.mjs');
        buildSync({
          stdin: { contents: script, resolveDir: import.meta.dirname, loader: 'ts' },
          outfile,
          bundle: true,
          platform: 'node',
          format: 'esm',
        });
        await expect(promisify(execFile)(process.execPath, [outfile])).rejects.toThrow('Command failed');
        const { values, torn } = await readJsonLines(path, asIs);
        expect(torn).toBeUndefined();
        expect(values).toEqual(Array.from({ length: 20000 }, (_, n) => ({ n })));
      }
    },
  );

  test('throws on every call after the disk was full', async () => {
    const file = openJsonLines('/dev/full');
    file.append('lost');
    await expect(file.flush()).rejects.toThrow('/dev/full could not be written');
    expect(() => file.append('more')).toThrow('/dev/full could not be written');
    await expect(file.close()).rejects.toThrow('ENOSPC');
  });

  test('refuses lines after it was closed, and can be closed twice', async () => {
    const file = openJsonLines(path);
    await Promise.all([file.close(), file.close()]);
    expect(() => file.append(1)).toThrow('closed');
  });
});

describe('a compressed file of JSON lines', () => {
  beforeEach(() => {
    path = join(directory, 'lines.jsonl.gz');
  });

  /** Returns the size of the file after each flush. */
  async function write(values: readonly unknown[]): Promise<readonly number[]> {
    const file = openJsonLines(path);
    const sizes: number[] = [];
    for (const [at, value] of values.entries()) {
      file.append(value);
      if (at % 50 !== 0) continue;
      await file.flush();
      sizes.push(statSync(path).size);
    }
    await file.close();
    return sizes;
  }

  test('is a gzip file like any other, much smaller even with many flushes', async () => {
    const values = Array.from({ length: 3000 }, (_, n) => ({
      n,
      path: `/registers/key-${n % 100}`,
      text: 'żółć',
      from: 'order-1',
      to: 'replica-2',
    }));
    await write(values);
    const text = gunzipSync(readFileSync(path)).toString();
    expect(text).toBe(values.map((value) => `${JSON.stringify(value)}\n`).join(''));
    expect(statSync(path).size).toBeLessThan(text.length / 8);
    expect(await readJsonLines(path, asIs)).toEqual({ values });
  });

  test('has all lines up to the last flush if the process is killed, also when the end of the file is missing', async () => {
    const values = Array.from({ length: 500 }, (_, n) => ({ n }));
    const sizes = await write(values);
    const whole = readFileSync(path);
    for (const [flush, size] of sizes.entries()) {
      for (const length of [size, size + 7]) {
        writeFileSync(path, whole.subarray(0, length));
        const read = await readJsonLines(path, asIs);
        expect(read.values.length).toBeGreaterThan(flush * 50);
        expect(read.values).toEqual(values.slice(0, read.values.length));
      }
    }
  });

  test('can be empty', async () => {
    await write([]);
    expect(gunzipSync(readFileSync(path)).length).toBe(0);
    expect(await readJsonLines(path, asIs)).toEqual({ values: [] });
    writeFileSync(path, '');
    expect(await readJsonLines(path, asIs)).toEqual({ values: [] });
  });
});

describe('reading JSON lines', () => {
  test('returns an incomplete last line separately', async () => {
    writeFileSync(path, '{"a":1}\n{"a":2}\n{"a":');
    expect(await readJsonLines(path, asIs)).toEqual({ values: [{ a: 1 }, { a: 2 }], torn: '{"a":' });
  });

  test('keeps a complete last line without a line break', async () => {
    writeFileSync(path, '{"a":1}\n{"a":2}');
    expect(await readJsonLines(path, asIs)).toEqual({ values: [{ a: 1 }, { a: 2 }] });
  });

  test('names an invalid line in the middle of a file', async () => {
    writeFileSync(path, '{"a":1}\n{"a":\n{"a":3}\n');
    await expect(readJsonLines(path, asIs)).rejects.toThrow(`${path}:2:`);
  });

  test('names a line that `parse` refuses, also when it is the last one and has no line break', async () => {
    writeFileSync(path, '1\n2');
    const onlyOne = (value: unknown): unknown => {
      if (value !== 1) throw new Error('not one');
      return value;
    };
    await expect(readJsonLines(path, onlyOne)).rejects.toThrow(`${path}:2: not one`);
  });

  test('reads lines longer than a chunk, and characters that lie in two chunks', async () => {
    const long = 'ż'.repeat(1_500_001);
    writeFileSync(path, `${JSON.stringify(long)}\n"x${long}"\n`);
    expect((await readJsonLines(path, asIs)).values).toEqual([long, `x${long}`]);
  });
});
