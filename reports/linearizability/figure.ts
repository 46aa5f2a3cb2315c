/** Explains a violation with a picture, its legend, the steps in words and a table of the operations. */
import { html, type Markup } from '../html/markup.ts';
import { plural } from '../text/format.ts';
import { lanesOfPicture, picture, rowId } from './picture.ts';
import type { Role, Story, StoryCall } from './story.ts';
import { doubts, instantText, notes, steps } from './words.ts';

export function violationFigure(story: Story): Markup {
  return html`<div class="violation-story">${orderChoice(story)}
${pictureFigure(story)}
<h3 class="apart">Why it is impossible</h3>
${explainedSteps(story)}</div>
`;
}

/** The picture and its legend alone, for a first look. The steps in words are further down in the same page. */
export function shortContradiction(story: Story): Markup {
  return html`<div class="violation-story">${orderChoice(story)}${pictureFigure(story)}</div>`;
}

function pictureFigure(story: Story): Markup {
  return html`<figure class="violation-picture"><div class="story-canvas">${lanesOfPicture(story)}<div class="story-scroll" tabindex="0" role="region" aria-label="Picture of the contradiction; scrolls sideways">${picture(story)}</div></div>
<figcaption>${legend(story)}</figcaption></figure>`;
}

/** The contradiction in words, with a table of its operations. */
export function explainedSteps(story: Story): Markup {
  return html`<ol class="steps">${steps(story).map(({ call, text, why }) => html`<li class="${call.role}"><a href="#${rowId(call.id)}"><code>${call.label}</code></a> ${text}${why === undefined ? '' : ` ${why}`}</li>`)}</ol>
${[...notes(story), ...doubts(story)].map((note) => html`<p class="quiet">${note}</p>`)}
${table(story)}`;
}

/** Radio buttons that choose which of the orders is drawn. They work with CSS alone. */
function orderChoice({ orders, impossible }: Story): Markup {
  if (orders.length < 2) return html``;
  const name = `order-of-${impossible}`;
  return html`${orders.map(
    (_order, position) =>
      html`<input class="pick pick-${position + 1}" type="radio" name="${name}" id="${name}-${position + 1}"${position === 0 ? html` checked` : undefined}>`,
  )}<p class="picks">Orders that explain everything before: ${orders.map(
    ({ state }, position) =>
      html`<label class="pick-label-${position + 1}" for="${name}-${position + 1}">one that ends with <code>${state}</code></label> `,
  )}</p>`;
}

function legend({ orders, calls, omissions, timed }: Story): Markup {
  const [first] = orders;
  const has = (role: Role): boolean => calls.some((call) => call.role === role);
  const open = calls.some(({ toNs }) => toNs === undefined);
  return html`<ul class="story-legend">
<li><i class="story-swatch impossible"></i>impossible</li>
${has('core') ? html`<li><i class="story-swatch core"></i>contradicts it</li>` : undefined}
${has('context') ? html`<li><i class="story-swatch context"></i>context of the contradiction</li>` : undefined}
${has('around') ? html`<li><i class="story-swatch around"></i>other operations</li>` : undefined}
${open ? html`<li><i class="story-swatch info"></i>outcome unknown (may take effect at any later time, or never)</li>` : undefined}
${first === undefined ? undefined : html`<li><i class="dot">1</i>when each operation takes effect, in ${orders.length === 1 ? 'an order that explains everything before' : 'one of the orders that explain everything before'}${first.earlier > 0 ? `, after ${plural(first.earlier, 'earlier operation')}` : ''}</li>`}
<li class="words">Time runs from left to right and is not to scale${timed ? '' : '; this history has no times, only an order'}${omissions.length > 0 ? '; +1 means that one operation is left out' : ''}.</li>
</ul>`;
}

const roleWords: Readonly<Record<Role, string>> = {
  impossible: 'impossible',
  core: 'contradicts it',
  context: 'context',
  around: 'other',
};

function table(story: Story): Markup {
  const { calls, timed } = story;
  const lines = calls.some((call) => call.lines !== undefined);
  const nodes = calls.some(({ node }) => node !== undefined);
  return html`<details class="story-table" open><summary>The operations shown</summary><div class="scroll" tabindex="0"><table class="records">
<thead><tr><th scope="col">operation</th><th scope="col">role</th><th scope="col">process</th>${nodes ? html`<th scope="col">node</th>` : undefined}<th scope="col">index</th>${lines ? html`<th scope="col">line</th>` : undefined}${timed ? html`<th scope="col">began</th><th scope="col">ended</th>` : undefined}<th scope="col">outcome</th></tr></thead>
<tbody>${calls.map((call) => row(call, { lines, nodes, instant: timed ? (timeNs) => instantText(story, timeNs) : undefined }))}</tbody></table></div></details>`;
}

interface RowOptions {
  readonly lines: boolean;
  readonly nodes: boolean;
  /** Absent if the history has no times. */
  readonly instant: ((timeNs: number) => string) | undefined;
}

function row(call: StoryCall, show: RowOptions): Markup {
  const { id, label, role, client, process, node, completion, fromNs, toNs, outcome } = call;
  return html`<tr id="${rowId(id)}" class="${role}"><th scope="row"><code>${label}</code></th><td>${roleWords[role]}</td><td>${client ?? process}</td>${show.nodes ? html`<td>${node}</td>` : undefined}<td>${range([id, ...(completion === undefined ? [] : [completion])])}</td>${show.lines ? html`<td>${range(call.lines ?? [])}</td>` : undefined}${
    show.instant === undefined
      ? undefined
      : html`<td>${show.instant(fromNs)}</td><td>${toNs === undefined ? 'unknown' : show.instant(toNs)}</td>`
  }<td><span class="outcome ${outcome}">${outcome}</span></td></tr>
`;
}

export function range(numbers: readonly number[]): string {
  return numbers.join(' → ');
}
