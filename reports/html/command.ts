/** Shows a shell command. It breaks only between flags. The page's script shows the button that copies it. */
import { html, type Markup } from './markup.ts';

export function command(text: string): Markup {
  // Within quotes, ` --` can be part of a value.
  const words = text.includes("'") ? [text] : text.split(/ (?=--?[a-z])/);
  return html`<div class="command"><code>${words.map((word, position) => html`${position === 0 ? '' : ' '}<span>${word}</span>`)}</code><button type="button" data-copy hidden>Copy</button></div>`;
}

/** Lines to paste into a file. */
export function snippet(code: string): Markup {
  return html`<div class="command"><pre>${code}</pre><button type="button" data-copy hidden>Copy</button></div>`;
}
