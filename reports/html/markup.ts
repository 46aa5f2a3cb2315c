/**
 * Builds HTML and escapes everything by default. A value inside an `html` template is treated as text unless it is a
 * `Markup`, and only `html` creates those. JSON can't contain one, so hostile evidence can never become an element.
 */
import { escapeUnseen } from '../text/escape.ts';

class Markup {
  readonly #text: string;

  constructor(text: string) {
    this.#text = text;
  }

  toString(): string {
    return this.#text;
  }
}

export type { Markup };

export type Part = string | number | Markup | readonly Markup[] | undefined;

export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Markup {
  return new Markup(strings.map((text, position) => text + render(parts[position])).join(''));
}

function render(part: Part): string {
  if (part === undefined) return '';
  if (part instanceof Markup) return part.toString();
  if (Array.isArray(part))
    return part.map((one: unknown) => (one instanceof Markup ? one.toString() : escapeHtml(String(one)))).join('');
  return escapeHtml(String(part));
}

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Escapes text and quoted attribute values. Characters that a reader can't see become visible escapes. */
export function escapeHtml(text: string): string {
  return escapeUnseen(text).replace(/[&<>"']/g, (character) => entities[character] ?? character);
}

/** JSON for a script element. It contains no `<`, so it can't close the element or open a comment. */
export function scriptJson(value: unknown): string {
  return escapeUnseen(JSON.stringify(value)).replaceAll('<', '\\u003c');
}

/** A name such as `quorum_read_seconds` for a narrow column, where a browser would break it within a word. */
export const breakable = (name: string): Markup =>
  html`${name.split(/(?=[._][a-z])/i).map((part, at) => html`${at === 0 ? undefined : html`<wbr>`}${part}`)}`;
