// Coloured lines of a terminal as SVG. The background is always dark, so the picture looks the same on any page.
import { stripVTControlCharacters } from 'node:util';

const [cellWidth, lineHeight, margin] = [8.4, 17, 16];
const escapeCode = '\u001b';
const codes = { good: [32, 39], bad: [31, 39], doubt: [33, 39], quiet: [2, 22], strong: [1, 22] };

export const plain = stripVTControlCharacters;
export const paint = (tone, text) => `${escapeCode}[${codes[tone][0]}m${text}${escapeCode}[${codes[tone][1]}m`;
export const escapeXml = (text) => text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);

/** Readers' fonts differ in width, most of all for lines and marks. So each piece of text gets its own place. */
function piecesOf(line) {
  const pieces = [];
  let tones = [];
  let column = 0;
  for (const [position, part] of line.split(new RegExp(`${escapeCode}\\[(\\d+)m`)).entries()) {
    if (position % 2 === 1) {
      const begun = Object.keys(codes).filter((tone) => codes[tone][0] === Number(part));
      tones = [...tones.filter((tone) => codes[tone][1] !== Number(part)), ...begun];
      continue;
    }
    for (const { 0: text, index } of part.matchAll(/[!-~]+(?: [!-~]+)*|(\S)\1*/g))
      pieces.push({ text, column: column + index, tones });
    column += part.length;
  }
  return pieces;
}

export function terminalPicture(lines) {
  const rows = lines.map(piecesOf);
  const first = Math.min(...rows.flat().map(({ column }) => column));
  const last = Math.max(...rows.flat().map(({ column, text }) => column + text.length));
  const pixels = (cells) => Number((cells * cellWidth).toFixed(1));
  const [width, height] = [Math.ceil(pixels(last - first)) + 2 * margin, rows.length * lineHeight + 2 * margin];
  const texts = rows.flatMap((pieces, row) =>
    pieces.map(({ text, column, tones }) => {
      const place = `x="${pixels(column - first)}" y="${row * lineHeight}"`;
      const length = text.length === 1 ? '' : ` textLength="${pixels(text.length)}"`;
      return `<text ${place}${length}${tones.length === 0 ? '' : ` class="${tones.join(' ')}"`}>${escapeXml(text)}</text>`;
    }),
  );
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
<style>
text { font: 14px Menlo, 'DejaVu Sans Mono', Consolas, monospace; fill: #e6edf3; }
.strong { font-weight: bold; } .quiet { fill: #a3adb8; }
.good { fill: #56d364; } .bad { fill: #ff7b72; } .doubt { fill: #e3b341; }
</style>
<rect width="100%" height="100%" rx="8" fill="#1b222c"/>
<g transform="translate(${margin} ${margin + 13})">
${texts.join('\n')}
</g>
</svg>
`;
}
