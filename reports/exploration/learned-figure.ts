/** What was learned, in the HTML report. */
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { type Learned, learnedTitle } from './learned.ts';

export function learnedFigure({ tables, notCompared, ignored, advice }: Learned): Markup | undefined {
  const leftOut = [...notCompared, ...ignored];
  if (tables.length + leftOut.length === 0) return undefined;
  const rows = tables.map(
    ({ name, role, leaves, columns }) =>
      html`<tr><th scope="row"><code>${name}</code></th><td>${role}</td><td><code>${leaves}</code></td><td class="quiet">${columns}</td></tr>\n`,
  );
  return html`${rows.length === 0 ? undefined : html`<table class="learned" aria-label="${learnedTitle}"><thead><tr><th scope="col">Table</th><th scope="col">Role</th><th scope="col">${learnedTitle}</th><th scope="col">Roles of columns</th></tr></thead><tbody>${rows}</tbody></table>`}
${leftOut.length === 0 ? undefined : html`<h3 class="next">Not compared</h3><ul class="small under">${leftOut.map((text) => html`<li>${prose(text)}</li>`)}</ul>`}
${rows.length === 0 ? undefined : html`<p class="small under">${prose(advice)}</p>`}`;
}
