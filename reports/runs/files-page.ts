/** The small pages of `harness serve`, and the way back from each to the list of runs. */
import type { ReportClient } from '../html/client.ts';
import { documentOf } from '../html/document.ts';
import { html, type Markup } from '../html/markup.ts';

type Style = Pick<ReportClient, 'style'>;

const bar = '<header class="bar"><b>Seamproof</b>';

/** A stored report can't have this link, because it also opens from disk. */
export const withWayBack = (page: string): string => page.replace(bar, `${bar}<a href="/">All runs</a>`);

function smallPage(title: string, content: Markup, { style }: Style): string {
  const body = html`<header class="bar"><b>Seamproof</b></header>
<main><h1>${title}</h1>${content}</main>`;
  return withWayBack(documentOf({ title, body, client: { style } }));
}

/** `names`: directories end with a slash. */
export function filesPage(directory: string, names: readonly string[], client: Style): string {
  const links = names.map(
    (name) => html`<li><a href="${encodeURIComponent(name).replace(/%2F$/, '/')}">${name}</a></li>`,
  );
  return smallPage(directory, html`<ul class="rows">${links}</ul>`, client);
}

export const messagePage = (title: string, message: string, client: Style): string =>
  smallPage(title, html`<p class="lead">${message}</p>`, client);
