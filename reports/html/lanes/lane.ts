/** One lane of a figure: its name, the faults as shaded areas, and its graph. */
import { breakable, html, type Markup } from '../markup.ts';
import { type Frame, shades } from './frame.ts';
import { drawMarks, drawnWidth, type MarkLayer, type Scales, yOf } from './marks.ts';

export interface Lane {
  /** For links, and for tests. */
  readonly id?: string;
  readonly title: string;
  /** The unit, or the name of the metric. */
  readonly note?: string;
  /** What the graph shows, for readers who can't see it. */
  readonly description: string;
  readonly heightPx: number;
  readonly domain: Scales['domain'];
  readonly kind?: Scales['kind'];
  readonly layers: readonly MarkLayer[];
  /** Lines across the lane with a text each. */
  readonly levels?: readonly {
    readonly value: number;
    readonly text?: string;
    readonly isLimit?: boolean;
    /** It is drawn over the graph, which would hide it. */
    readonly isUsual?: boolean;
  }[];
  /** More marks, each placed with `place`. */
  readonly points?: Markup;
  /**
   * The page's script draws this graph itself, on a canvas, because a browser can't zoom thousands of dots smoothly.
   */
  readonly isRedrawn?: true;
  /** Names the lines of the graph, by layer. */
  readonly lines?: Readonly<Record<string, string>>;
}

export async function drawLane(lane: Lane, frame: Frame): Promise<Markup> {
  return laneRow(lane, html`${shades(frame, lane.heightPx)}${await graph(lane, frame)}`, scaleOf(lane));
}

/** The graph alone, without its scale. */
export async function graph(lane: Lane, frame: Frame): Promise<Markup> {
  const { heightPx, domain, kind = 'linear', layers, levels = [], points, isRedrawn } = lane;
  const scales: Scales = { span: [frame.from, frame.to], domain, kind, heightPx };
  const outlines = await drawMarks(layers, scales);
  const y = (value: number): string => yOf(value, scales);
  const line = (name: string, value: number): Markup =>
    html`<line class="${name}" x1="0" x2="100%" y1="${y(value)}" y2="${y(value)}"/>`;
  const below = levels
    .filter(({ isUsual }) => !isUsual)
    .map(({ value, isLimit }) => line(isLimit ? 'limit' : 'grid', value));
  const above = levels.filter(({ isUsual }) => isUsual).map(({ value }) => line('usual', value));
  return html`${below}<svg class="time"${isRedrawn === true ? html` data-low="${domain[0]}" data-high="${domain[1]}"` : undefined} viewBox="0 0 ${drawnWidth} ${heightPx}" preserveAspectRatio="none" width="100%" height="${heightPx}">${[
    ...outlines,
  ].map(([name, outline]) => html`<path class="${name}" d="${outline}"/>`)}</svg>${above}${points}`;
}

/** The texts of the levels stand beside the graph, where they cover nothing however the reader zooms. */
function scaleOf({ levels = [], domain, kind = 'linear', heightPx }: Lane): Markup {
  const texts = levels.flatMap(({ value, text }) =>
    text === undefined
      ? []
      : html`<text class="q" x="88%" y="${yOf(value, { domain, kind, heightPx })}" dy="4" text-anchor="end">${text}</text>`,
  );
  return html`<svg class="scale" height="${heightPx}" aria-hidden="true">${texts}</svg>`;
}

export function laneRow(
  {
    id,
    title,
    note,
    heightPx,
    description,
    lines = {},
  }: Pick<Lane, 'id' | 'title' | 'note' | 'heightPx' | 'description' | 'lines'>,
  body: Markup,
  scale?: Markup,
): Markup {
  const names = Object.entries(lines).map(
    ([layer, text]) =>
      html`<small class="line-key"><svg viewBox="0 0 20 8" aria-hidden="true"><path class="${layer}" d="M0 4H20"/></svg>${text}</small>`,
  );
  return html`<div class="lane"${id === undefined ? undefined : html` id="${id}"`}><div class="lane-name">${title}${note === undefined ? undefined : html` <small>${breakable(note)}</small>`}${names}</div>${scale}<svg class="plot" height="${heightPx}" role="img" aria-label="${description}">${body}</svg></div>
`;
}
