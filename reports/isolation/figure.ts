/**
 * Draws the transactions of an anomaly below one another. Each arrow leads to the one that must come later, so the last
 * arrow leads back to the top.
 */
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import type { IsolationStep, IsolationStory } from './story.ts';

const left = 96;
const boxWidth = 460;
const width = left + boxWidth + 16;
const lineHeight = 18;
const padding = 12;
const gap = 46;
const mostCharacters = 58;
const mostLines = 6;

const shortReasons: Readonly<Record<IsolationStep['kind'], string>> = {
  write: 'wrote the same key earlier',
  read: 'its write was read',
  overwrite: 'did not see the write',
  client: 'came first at the same client',
  time: 'had ended before the other began',
  other: 'comes first',
};

export function isolationFigure(story: IsolationStory): Markup {
  const { steps, transactions, conclusion } = story;
  return html`<figure class="isolation-picture"><div class="scroll" tabindex="0" role="region" aria-label="Picture of the transactions; scrolls sideways">${picture(story)}</div></figure>
${steps.length === 0 ? undefined : html`<ol class="steps">${steps.map(({ from, to, reason }) => html`<li><strong>${transactions[from]?.name} before ${transactions[to]?.name}:</strong> ${prose(reason)}</li>`)}</ol>`}
<p>${prose(conclusion)}</p>`;
}

/** The picture as a part of the page that `harness check --html` writes. */
export function isolationPart(story: IsolationStory): Markup {
  return html`<section aria-labelledby="anomaly"><h2 id="anomaly">${story.title}</h2>
<p class="lead">An arrow leads from a transaction to one that must come later.</p>
<article class="proof">${isolationFigure(story)}</article></section>`;
}

interface Box {
  readonly at: number;
  readonly y: number;
  readonly height: number;
  readonly lines: readonly string[];
}

function picture({ transactions, steps, title }: IsolationStory): Markup {
  // In the order of the cycle; a transaction that only explains a step comes last.
  const order = [...new Set([...steps.map(({ from }) => from), ...transactions.keys()])];
  const boxes: Box[] = [];
  let y = 8;
  for (const at of order) {
    const { operations = [] } = transactions[at] ?? {};
    const shown =
      operations.length > mostLines
        ? [...operations.slice(0, mostLines - 1), `… ${operations.length - mostLines + 1} more`]
        : operations;
    const lines = shown.map((line) => (line.length > mostCharacters ? `${line.slice(0, mostCharacters - 1)}…` : line));
    const height = padding * 2 + lineHeight * (lines.length + 1);
    boxes.push({ at, y, height, lines });
    y += height + gap;
  }
  const height = y - gap + 12;
  const boxOf = (at: number): Box | undefined => boxes.find((box) => box.at === at);
  return html`<svg class="transactions" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img" aria-label="${title}: ${steps.map(({ from, to }) => `${transactions[from]?.name} before ${transactions[to]?.name}`).join(', ')}">
<defs><marker id="isolation-arrow" viewBox="0 0 10 10" refX="9" refY="5" markerWidth="7" markerHeight="7" orient="auto-start-reverse"><path d="M0 0L10 5L0 10z"/></marker></defs>
${boxes.map(({ at, y: top, height: boxHeight, lines }) => {
  const { name = '', client = '' } = transactions[at] ?? {};
  return html`<g class="transaction"><rect x="${left}" y="${top}" width="${boxWidth}" height="${boxHeight}" rx="7"/><text class="name" x="${left + padding}" y="${top + padding + 11}">${name}</text><text class="caption" x="${left + padding + 32}" y="${top + padding + 11}">${client}</text>${lines.map(
    (line, number) =>
      html`<text x="${left + padding}" y="${top + padding + 11 + lineHeight * (number + 1)}">${line}</text>`,
  )}</g>`;
})}
${steps.map((step, number) => arrow(boxOf(step.from), boxOf(step.to), step, number + 1))}</svg>`;
}

function arrow(from: Box | undefined, to: Box | undefined, { kind }: IsolationStep, number: number): Markup {
  if (from === undefined || to === undefined) return html``;
  const label = shortReasons[kind];
  if (to.y > from.y) {
    const [start, end] = [from.y + from.height, to.y - 2];
    const x = left + 40;
    return html`<g class="before"><line x1="${x}" x2="${x}" y1="${start}" y2="${end}" marker-end="url(#isolation-arrow)"/><text class="caption" x="${x + 12}" y="${(start + end) / 2 + 4}">${number}. ${label}</text></g>`;
  }
  const [start, end] = [from.y + from.height / 2, to.y + Math.min(20, to.height / 2)];
  const middle = (start + end) / 2;
  return html`<g class="before back"><path d="M${left} ${start}C${left - 70} ${start} ${left - 70} ${end} ${left - 2} ${end}" marker-end="url(#isolation-arrow)"/><text class="caption" x="${left - 60}" y="${middle}" text-anchor="middle" transform="rotate(-90 ${left - 60} ${middle})">${number}. ${label}</text></g>`;
}
