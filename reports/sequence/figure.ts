/**
 * A story as a sequence diagram in HTML. Each row has its own strip of the diagram, so that its text can wrap, and a
 * folded row can open without a script.
 */
import { logLine } from '../html/evidence.ts';
import { breakable, html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { clip, formatCount, formatInstant, plural, shortenIds } from '../text/format.ts';
import type { Featured } from './of-run.ts';
import { lifelinesOf, type StoryRow, type SubjectStory, unfolded, weights } from './story.ts';

const openLogLinesMax = 6;

export function featuredFigure({ story, stack }: Featured): Markup {
  return html`${stack === undefined ? undefined : html`<pre class="stack">${clip(stack, 4000)}</pre>`}${story && storyFigure(story)}`;
}

export function storyFigure({ title, gist, rows, logLines, omitted }: SubjectStory): Markup {
  const lifelines = lifelinesOf(unfolded(rows));
  const item = (row: StoryRow): Markup =>
    row.folded === undefined
      ? html`<li>${rowOf(row, lifelines)}</li>\n`
      : html`<li><details><summary>${rowOf(row, lifelines)}</summary><ol>${row.folded.map(item)}</ol></details></li>\n`;
  return html`<figure class="sequence"><figcaption><span class="small quiet">The story of ${shortenIds(title)}</span>${gist === undefined ? undefined : html`<b class="seq-gist">${prose(gist)}</b>`}</figcaption>
<div class="seq-row seq-heads" aria-hidden="true"><span>${lifelines.map((name) => html`<b>${breakable(name)}</b>`)}</span></div>
<ol>${rows.map(item)}</ol>
${logLines.length === 0 ? undefined : html`<details${logLines.length <= openLogLinesMax ? html` open` : undefined}><summary>${plural(logLines.length, 'line')} of the logs</summary>${logLines.map(({ node, line }) => logLine(node, line))}</details>`}${
  omitted === 0 ? undefined : html`<p class="small quiet">and ${formatCount(omitted)} more in the run’s files</p>`
}</figure>`;
}

function rowOf(row: StoryRow, lifelines: readonly string[]): Markup {
  const { kind, at, from, to, text, outcome, fault, repeat } = row;
  const xOf = (name: string): number => Number(((100 * (lifelines.indexOf(name) + 0.5)) / lifelines.length).toFixed(2));
  const ends = [from ?? [], to ?? []].flat();
  const marks = [repeat ?? [], fault ?? []].flat();
  return html`<span class="seq-row seq-${kind}${marks.length === 0 ? '' : ' seq-marked'}${row.weight === weights.pinned && kind !== 'fault' ? ' seq-pinned' : ''}"><time>${kind === 'gap' ? '' : formatInstant(at)}</time><svg ${
    ends.length === 0 ? html`aria-hidden="true"` : html`role="img" aria-label="${ends.join(' to ')}"`
  }>${lifelines.map((name) => html`<line class="lifeline" x1="${xOf(name)}%" x2="${xOf(name)}%" y2="100%"/>`)}${signOf(row, ends.map(xOf))}</svg><span class="seq-label">${text}${
    outcome === undefined ? undefined : html` <span class="quiet">→ ${outcome}</span>`
  }${marks.map((mark) => html` <strong>${mark}</strong>`)}</span></span>`;
}

const shapes = {
  right: 'M-8-4L-1 0L-8 4',
  left: 'M8-4L1 0L8 4',
  cross: 'M-5-5L5 5M5-5L-5 5',
  loop: 'M0-5H12a4 4 0 0 1 0 9H2M7 0L2 4L7 8',
  log: 'M-5-4H5M-5 0H5M-5 4H2',
} as const;

function signOf({ kind, isLost = false }: StoryRow, [from, to]: readonly number[]): Markup | undefined {
  const shape = (x: number, name: keyof typeof shapes): Markup =>
    html`<svg x="${x}%" y="12" overflow="visible"><path d="${shapes[name]}"/></svg>`;
  if (from === undefined) return undefined;
  if (to === undefined) return kind === 'log' ? shape(from, 'log') : html`<circle cx="${from}%" cy="12" r="3.5"/>`;
  if (from === to) return shape(from, isLost ? 'cross' : 'loop');
  // A lost arrow stops short of its lifeline.
  const end = isLost ? to + Math.sign(from - to) * Math.min(7, Math.abs(from - to) / 3) : to;
  return html`<line class="shaft" x1="${from}%" x2="${end}%" y1="12" y2="12"/>${shape(end, isLost ? 'cross' : from < to ? 'right' : 'left')}`;
}
