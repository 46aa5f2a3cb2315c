/** The page that `harness check --html` writes: one file without scripts that loads nothing else. */

import type { Verdict } from '../../core/history/index.ts';
import { documentOf } from '../html/document.ts';
import { mark } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';
import { violationFigure } from './figure.ts';
import type { Story } from './story.ts';
import { impossibleCall, reason } from './words.ts';

export interface CheckPage {
  readonly verdict: Verdict;
  readonly summary: string;
  readonly file: string;
  /** The settings of the check and how much it examined. Shown in this order. */
  readonly facts: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
  readonly story?: Story;
  /** A picture for another kind of check. */
  readonly picture?: Markup;
}

export function checkPage(page: CheckPage, style: string): string {
  return documentOf({ title: `${page.verdict}: ${page.file}`, body: body(page), client: { style } });
}

function body({ verdict, summary, file, facts, warnings, story, picture }: CheckPage): Markup {
  return html`<header class="bar"><b>Seamproof</b><span>harness check</span><span>${file}</span></header>
<main id="main">
<p class="verdict is-${verdict}">${mark(verdict)}<b>${verdict.slice(0, 1).toUpperCase()}${verdict.slice(1)}</b></p>
<h1>${story === undefined ? prose(summary) : html`<code>${impossibleCall(story).label}</code> is impossible`}</h1>
${story === undefined ? undefined : html`<p class="lead">It ${reason(story)}. ${prose(summary)}</p>`}
${warnings.map((warning) => html`<p class="small is-unknown">${mark('unknown')} ${warning}</p>`)}
${
  story === undefined
    ? undefined
    : html`<p class="small quiet under">${story.lacksCore ? 'These are the last operations before it.' : 'No order of these operations explains all their results.'} Each row is a process; time runs from left to right.</p>
${violationFigure(story)}`
}
${picture}
<dl class="fields">${Object.entries(facts).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
</main>`;
}
