import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { decodeText } from '../util/decode-text.ts';
import { readText } from './text-file.ts';

async function textOf(bytes: Buffer, chunkBytes: number): Promise<string> {
  const directory = mkdtempSync(path.join(tmpdir(), 'text-file-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = path.join(directory, 'text');
  writeFileSync(file, bytes);
  const pieces: string[] = [];
  for await (const piece of readText(file, chunkBytes)) pieces.push(piece);
  return pieces.join('');
}

const text = 'order ä 😀 1';
const bigEndian = (of: string): Buffer => Buffer.from(of, 'utf16le').swap16();

describe('text is the same when it is read at once and in pieces that split characters', () => {
  it.each<[string, Buffer, string]>([
    ['UTF-8', Buffer.from(text), text],
    ['UTF-8 with a replacement character', Buffer.from('ä \uFFFD 😀'), 'ä \uFFFD 😀'],
    ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le'), text],
    ['UTF-16 with the larger byte first', bigEndian(`\uFEFF${text}`), text],
  ])('in %s', async (_, bytes, expected) => {
    expect(await textOf(bytes, 3)).toBe(expected);
    expect(decodeText(bytes)).toBe(expected);
  });
});

it('refuses a history in Latin-1, in which replacement characters would make values equal', async () => {
  await expect(textOf(Buffer.from('aäböü1', 'latin1'), 64)).rejects.toThrow('iconv');
});
