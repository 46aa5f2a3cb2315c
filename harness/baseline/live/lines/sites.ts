/** What is stored of a frame. */
import type { CallSite } from '../../../../core/evidence/index.ts';
import type { Frame } from './frames.ts';

const linesAround = 3;
const lineLengthMax = 160;

/** `mask` comes before the cut, since half a secret would not be recognised. */
export async function siteOf(frame: Frame, mask: (text: string) => string): Promise<CallSite> {
  const { file, line, isLibrary } = frame;
  const text = (await frame.text()) ?? '';
  const all = text.replace(/\n$/, '').split(/\r?\n/);
  const firstLine = Math.max(1, line - linesAround);
  const lines = all
    .slice(firstLine - 1, line + linesAround)
    .map(mask)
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
