/**
 * The operations of the chosen time: a row of bars for each client, the latency of each, and a table of a few. There
 * can be 100,000, so they are drawn on canvases, and those that would fall on the same pixel only once.
 */
import { cleared } from './canvas.js';
import { latencyView } from './latency.js';
import { timeText } from './time-text.js';

const unit = 1e-4;
const listed = 12;
const highest = 240;
const sampleSize = 15_000;
const settledMs = 150;

export function operationsView(packed, note) {
  const lane = document.getElementById('clients');
  const canvas = lane.querySelector('canvas');
  const moment = document.getElementById('moment');
  const drawLatency = latencyView();
  let data;
  let wanted;
  let settling;
  unpack(packed).then((unpacked) => {
    data = unpacked;
    document.documentElement.dataset.operations = String(data.count);
    if (wanted !== undefined) show(...wanted);
  });

  function paint(span, near, stride) {
    draw(canvas, data, span, near, stride);
    drawLatency(data, span, near, stride);
  }

  function show(span, isWhole, fault) {
    wanted = [span, isWhole, fault];
    if (data === undefined || data.count === 0) return;
    lane.hidden = false;
    const near = [search(data.ends, span[0]), search(data.from, span[1])];
    // While the reader moves through a long run, a sample is enough, so that each frame comes in time.
    const stride = settling === undefined ? 1 : Math.max(1, Math.ceil((near[1] - near[0]) / sampleSize));
    paint(span, near, stride);
    clearTimeout(settling);
    settling = setTimeout(() => {
      settling = undefined;
      if (stride > 1) paint(span, near, 1);
    }, settledMs);
    moment.hidden = isWhole;
    if (!isWhole) list(data, near, span, fault, note);
  }
  return { show };
}

/** Older browsers can't decompress. They show everything but this. */
async function unpack(packed) {
  if (packed === undefined || typeof DecompressionStream === 'undefined') return { count: 0 };
  const bytes = Uint8Array.from(atob(packed), (character) => character.charCodeAt(0));
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  const columns = JSON.parse(await new Response(stream).text());
  const count = columns.from.length;
  const [from, begun, to] = [new Float64Array(count), new Float64Array(count), new Float64Array(count)];
  // The latest end of all operations up to here: it shows where a search can begin.
  const ends = new Float64Array(count);
  let [at, latest, highestKey] = [0, 0, 0];
  for (let position = 0; position < count; position++) {
    at += columns.from[position];
    from[position] = at * unit;
    begun[position] = (at + columns.waited[position]) * unit;
    to[position] = columns.took[position] < 0 ? Number.POSITIVE_INFINITY : (at + columns.took[position]) * unit;
    latest = Math.max(latest, to[position]);
    ends[position] = latest;
    columns.key[position] += highestKey;
    highestKey = Math.max(highestKey, columns.key[position]);
  }
  const rows = columns.row.reduce((most, row) => Math.max(most, row + 1), 0);
  return { ...columns, count, from, begun, to, ends, rows };
}

/** The first position whose value is at least `wanted`, in a sorted array. */
function search(sorted, wanted) {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle] < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** `first` and `last` are positions between which all operations of this time lie. */
function draw(canvas, { begun, to, row, rows, flags }, [begin, end], [first, last], stride) {
  const perRow = Math.min(7, Math.max(1, highest / rows));
  const shownRows = Math.min(rows, highest);
  const height = Math.ceil(shownRows * perRow) + 12;
  const { context, width, colour } = cleared(canvas, height);
  const scale = width / (end - begin);
  const painted = [new Int32Array(shownRows).fill(-1), new Int32Array(shownRows).fill(-1)];
  const named = [];
  for (const served of [0, 1]) {
    context.fillStyle = colour(served === 1 ? '--held' : '--unserved');
    // An operation that was not served is a thin line, so that its colour isn't needed.
    const thickness = served === 1 ? Math.max(0.8, perRow * 0.7) : Math.max(0.6, perRow * 0.25);
    for (let position = first; position < last; position += stride) {
      if ((flags[position] & 1) !== served || to[position] < begin || begun[position] > end) continue;
      if ((flags[position] & 2) !== 0) named.push(position);
      const line = Math.floor((row[position] / rows) * shownRows);
      const left = Math.max(0, (begun[position] - begin) * scale);
      const right = Math.min(width, (to[position] - begin) * scale);
      if (right <= painted[served][line]) continue;
      painted[served][line] = Math.ceil(right);
      context.fillRect(left, 6 + line * perRow + (perRow - thickness) / 2, Math.max(0.8, right - left), thickness);
    }
  }
  context.fillStyle = colour('--violation');
  for (const position of named) {
    const line = Math.floor((row[position] / rows) * shownRows);
    const left = Math.max(0, (begun[position] - begin) * scale);
    const right = Math.min(width, (to[position] - begin) * scale);
    context.fillRect(left, 4 + line * perRow, Math.max(4, right - left), Math.max(4, perRow));
  }
}

/** `fault`: the chosen one. Its operations are listed in place of those of the whole time. */
function list({ from, to, flags, name, key, result, node, texts }, [first, last], [begin, end], fault, note) {
  const between = (since, until) => {
    const found = [];
    for (let position = first; position < last; position++)
      if (to[position] >= since && from[position] <= until) found.push(position);
    return found;
  };
  const met = fault === undefined ? [] : between(fault[1], fault[2]);
  const positions = met.length > 0 ? met : between(fault?.[1] ?? begin, end);
  // First those that a violation names. Then those that a fault has harmed, or else those that begin in this time.
  const isTelling = (position) => (fault === undefined ? from[position] >= begin : (flags[position] & 1) === 0);
  const weight = (position) => (flags[position] & 2) + Number(isTelling(position));
  const shown = [3, 2, 1, 0]
    .flatMap((wanted) => positions.filter((position) => weight(position) === wanted).slice(0, listed))
    .slice(0, listed)
    .sort((a, b) => a - b);
  const count = `${positions.length.toLocaleString('en-US')} ${positions.length === 1 ? 'operation' : 'operations'}`;
  const heading =
    fault === undefined
      ? `${count} from ${timeText(Math.max(0, begin))} to ${timeText(end)}`
      : met.length > 0
        ? `${count} met ${fault[0]}`
        : `No operation was under way during ${fault[0]}${positions.length === 0 ? '' : `; ${count} came right after it`}`;
  const more = positions.length > shown.length ? `, ${shown.length} of them` : '';
  document.getElementById('when').textContent = `${heading}${more}${note === undefined ? '' : `. ${note}`}`;
  const rows = shown.map((position) => {
    const row = document.createElement('tr');
    if ((flags[position] & 2) !== 0) row.className = 'named';
    const took = to[position] - from[position];
    const cells = [
      `${from[position].toFixed(3)} s`,
      texts[name[position]],
      texts[key[position]],
      tookText(took),
      texts[result[position]],
      texts[node[position]],
    ];
    for (const text of cells) row.insertCell().textContent = text;
    return row;
  });
  document.getElementById('ops').replaceChildren(...rows);
}

function tookText(seconds) {
  if (!Number.isFinite(seconds)) return 'no response';
  if (seconds >= 1) return `${seconds.toFixed(1)} s`;
  return `${seconds < 0.01 ? (seconds * 1000).toFixed(1) : Math.round(seconds * 1000)} ms`;
}
