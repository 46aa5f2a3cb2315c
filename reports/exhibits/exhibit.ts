import { html, type Markup } from '../html/markup.ts';
import { prose } from '../html/prose.ts';

/** `lead`: the sentence that says what the picture shows. */
export const exhibit = (id: string, title: string, lead: string, picture: Markup): Markup =>
  html`<article class="exhibit" id="${id}"><h2>${title}</h2><p class="small">${prose(lead)}</p>${picture}</article>`;
