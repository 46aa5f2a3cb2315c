// The links that a journey uses, as SVG: a row for each, with its caller, its proxy and its callee.
import { escapeXml } from './terminal.mjs';

const [width, rowHeight, top] = [560, 56, 38];
const columns = { caller: [16, 96], proxy: [144, 272], callee: [448, 96] };

function box(kind, row, rows, name, note) {
  const [x, boxWidth] = columns[kind];
  const [y, height] = [top + row * rowHeight, rows * rowHeight - 10];
  const text = (words, offset, style) =>
    `<text class="${style}" x="${x + boxWidth / 2}" y="${y + height / 2 + offset}">${escapeXml(words)}</text>`;
  return [
    `<rect class="${kind}" x="${x}" y="${y}" width="${boxWidth}" height="${height}" rx="7"/>`,
    ...(note === undefined ? [text(name, 5, 'name')] : [text(name, -3, 'request'), text(note, 15, 'note')]),
  ];
}

export function proxiesPicture(seams) {
  const unique = (names) => [...new Set(names)];
  const links = unique(seams.map(({ from }) => from)).flatMap((from) => {
    const own = seams.filter((seam) => seam.from === from);
    const callees = unique(own.map(({ to }) => to));
    return callees.map((to, position) => ({
      from,
      to,
      callerRows: position === 0 ? callees.length : 0,
      requests: own.filter((seam) => seam.to === to).map(({ request }) => request),
    }));
  });
  const shapes = links.flatMap(({ from, to, callerRows, requests }, row) => [
    ...(callerRows === 0 ? [] : box('caller', row, callerRows, from)),
    ...box('proxy', row, 1, requests[0], requests.length === 1 ? '1 seam' : `the first of ${requests.length} seams`),
    ...box('callee', row, 1, to),
    ...[columns.caller, columns.proxy].map(
      ([x, boxWidth]) => `<path class="flow" d="M${x + boxWidth} ${top + row * rowHeight + 23}h30"/>`,
    ),
  ]);
  const titles = Object.entries(columns).map(
    ([kind, [x, boxWidth]]) => `<text class="note" x="${x + boxWidth / 2}" y="26">${kind}</text>`,
  );
  const height = top + links.length * rowHeight + 6;
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}">
<style>
svg { --page: #fff; --ink: #1f2328; --line: #656d76; --box: #f3f5f7; --red: #cf222e; }
@media (prefers-color-scheme: dark) {
  svg { --page: #0d1117; --ink: #e6edf3; --line: #9198a1; --box: #1b222c; --red: #ff7b72; }
}
text { font: 15px system-ui, sans-serif; fill: var(--ink); text-anchor: middle; }
.name { font-weight: 600; } .request { font-family: monospace, monospace; } .note { font-size: 13px; fill: var(--line); }
.caller, .callee { fill: var(--box); stroke: var(--line); } .proxy { fill: none; stroke: var(--red); }
.flow { stroke: var(--line); stroke-width: 1.5; marker-end: url(#head); }
</style>
<marker id="head" markerWidth="6" markerHeight="6" refX="5" refY="3" orient="auto"><path d="M0 0L6 3L0 6z" style="fill: var(--line)"/></marker>
<rect width="100%" height="100%" rx="8" style="fill: var(--page)"/>
${[...titles, ...shapes].join('\n')}
</svg>
`;
}
