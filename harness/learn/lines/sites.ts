/** What is stored of a frame. */
import type { CallSite } from '../../../core/evidence/index.ts';
import { maskInSource } from '../../../core/secrets/index.ts';
import type { Frame } from './frames.ts';

const linesAround = 3;
const lineLengthMax = 160;
/** A line of a bundle may have megabytes. */
const scannedLengthMax = 4000;

/** `mask` comes before the cut, since half a secret would not be recognised. */
export async function siteOf(frame: Frame, mask: (text: string) => string): Promise<CallSite> {
  const { file, line, isLibrary } = frame;
  const text = (await frame.text()) ?? '';
  const all = text.replace(/\n$/, '').split(/\r?\n/);
  const firstLine = Math.max(1, line - linesAround);
  // One line more, which may name a secret that stands in the first.
  const scanned = ['', ...all].slice(firstLine - 1, line + linesAround + 1);
  const lines = maskInSource(scanned.map((one) => mask(one).slice(0, scannedLengthMax)).join('\n'))
    .split('\n')
    .slice(1)
    .map((one) => (one.length > lineLengthMax ? `${one.slice(0, lineLengthMax)}…` : one));
  const name = frame.name.replace(/^.*[. ]/, '');
  // A bundler may have renamed it.
  const isNamed = /^\w{3,}$/.test(name) && new RegExp(`\\b${name}\\b`).test(text);
  return {
    file,
    line,
    ...(isNamed && { function: name }),
    ...(isLibrary && { isLibrary }),
    ...(text !== '' && line <= all.length && { excerpt: { firstLine, lines } }),
  };
}
