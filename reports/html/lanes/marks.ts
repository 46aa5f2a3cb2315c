/**
 * Draws the marks of a graph with Vega-Lite when a report is made, so that it reads without JavaScript. The result is
 * only the outline of each layer, on a width of `drawnWidth` that stands for the whole time span. A browser stretches
 * it to any width, and zooms by showing a part.
 */
import type { TopLevelSpec } from 'vega-lite';

export const drawnWidth = 10_000;

/**
 * - `bars` fill the space between `low` and `high`, from `at` to `to`.
 * - `dots` are points, and `line` and `steps` connect them. A value of `null` interrupts the line.
 */
export interface MarkLayer {
  /** Letters and digits. The class of its outline in the page. */
  readonly name: string;
  readonly shape: 'bars' | 'dots' | 'line' | 'steps';
  readonly rows: readonly Mark[];
}

export interface Mark {
  readonly at: number;
  readonly to?: number;
  readonly value?: number | null;
  readonly low?: number;
  readonly high?: number;
}

export interface Scales {
  readonly span: readonly [from: number, to: number];
  readonly domain: readonly [low: number, high: number];
  readonly kind: 'linear' | 'log';
  readonly heightPx: number;
}

/** Space above the highest value. */
const headroomPx = 10;

/** The outline of each layer, as the `d` of an SVG path. */
export async function drawMarks(layers: readonly MarkLayer[], scales: Scales): Promise<ReadonlyMap<string, string>> {
  if (layers.every(({ shape }) => shape === 'steps'))
    return new Map(layers.map(({ name, rows }) => [name, stepsOf(rows, scales)]));
  // Loading both takes a second, which only a report needs.
  const [{ compile }, { parse, View }] = await Promise.all([import('vega-lite'), import('vega')]);
  const filled = layers.filter(({ rows }) => rows.length > 0);
  if (filled.length === 0) return new Map();
  const view = new View(parse(compile(specification(filled, scales)).spec), { renderer: 'none' });
  const svg = await view.toSVG();
  view.finalize();
  return new Map(
    Array.from(
      svg.matchAll(/<g class="mark-\w+ role-mark (\w+)_marks"[^>]*>(.*?)<\/g>/gs),
      ([, name = '', marks = '']) => [
        name,
        Array.from(marks.matchAll(/ d="([^"]*)"/g), ([, outline = '']) => rounded(outline)).join(''),
      ],
    ),
  );
}

/** Vega-Lite takes tens of milliseconds for each graph, and a report has one of these for each link and signal. */
function stepsOf(rows: readonly Mark[], scales: Scales): string {
  const [from, to] = scales.span;
  const parts = rows.map(({ at, value }, position) => {
    const before = rows[position - 1]?.value;
    if (typeof value !== 'number' || (value === before && typeof rows[position + 1]?.value === 'number')) return '';
    const [x, y] = [(((at - from) / (to - from)) * drawnWidth).toFixed(1), yOf(value, scales)];
    return typeof before === 'number' ? `H${x}V${y}` : `M${x},${y}`;
  });
  return rounded(parts.join(''));
}

/** Pixels from the top of the lane. */
export function yOf(value: number, { domain: [low, high], kind, heightPx }: Omit<Scales, 'span'>): string {
  const share = kind === 'log' ? Math.log(value / low) / Math.log(high / low) : (value - low) / (high - low);
  return (Math.min(1, Math.max(0, share)) * (headroomPx - heightPx) + heightPx).toFixed(1);
}

/** A tenth of a pixel is not visible. */
function rounded(outline: string): string {
  return outline.replace(/-?\d+\.\d+/g, (number) => String(Math.round(Number(number) * 10) / 10));
}

function specification(layers: readonly MarkLayer[], { span, domain, kind, heightPx }: Scales): TopLevelSpec {
  const quantitative = 'quantitative' as const;
  const x = { type: quantitative, axis: null, scale: { domain: [...span], nice: false, zero: false } };
  const y = {
    type: quantitative,
    axis: null,
    scale: {
      type: kind,
      domain: [...domain],
      range: [heightPx, headroomPx],
      nice: false,
      clamp: true,
      ...(kind === 'log' ? {} : { zero: false }),
    },
  };
  return {
    width: drawnWidth,
    height: heightPx,
    padding: 0,
    autosize: { type: 'none' },
    background: 'transparent',
    config: { view: { stroke: null }, aria: false },
    layer: layers.map(({ name, shape, rows }) => ({
      name,
      data: { values: rows.map((row) => ({ ...row })) },
      ...(shape === 'bars'
        ? {
            mark: { type: 'rect' as const },
            encoding: {
              x: { field: 'at', ...x },
              x2: { field: 'to' },
              y: { field: 'low', ...y },
              y2: { field: 'high' },
            },
          }
        : {
            mark: {
              type: 'line' as const,
              interpolate: shape === 'steps' ? ('step-after' as const) : ('linear' as const),
              order: false,
            },
            // In the order of the rows. A point between two interruptions becomes a dot.
            encoding: { x: { field: 'at', ...x, sort: null }, y: { field: 'value', ...y } },
          }),
    })),
  };
}

/** Interrupts the line after each point. */
export function asDots(points: readonly { readonly at: number; readonly value: number }[]): readonly Mark[] {
  return points.flatMap(({ at, value }) => [
    { at, value },
    { at, value: null },
  ]);
}
