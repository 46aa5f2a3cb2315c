/**
 * Writes users' text into Markdown so that it stays text: no markup, link, image, mention, reference to an issue or row
 * of a table.
 *
 * GitHub looks for mentions, references and links in the text that remains after it has resolved backslashes and
 * entities. So `\#1` is still a reference, and only another character in between prevents it. That is a space without a
 * width, written visibly as an entity.
 */
import { escapeUnseen } from './escape.ts';

const gap = '&#8203;';

export function escapeMarkdown(text: string): string {
  return (
    escapeUnseen(text)
      .replaceAll(/\s+/g, ' ')
      .trim()
      .replaceAll(/[\\`*_{}[\]|#~]/g, '\\$&')
      .replaceAll('&', '&amp;')
      .replaceAll('<', '&lt;')
      .replaceAll('>', '&gt;')
      // Formulas. GitHub documents this element as the way to write the sign itself.
      .replaceAll('$', '<span>$</span>')
      // A list, a line or a heading.
      .replace(/^(\d*)([-+=.)])/, '$1\\$2')
      // Mentions and e-mail addresses, and references such as `#1` and `GH-1`.
      .replaceAll(/@|#(?=\w)|(?<![a-z\d])gh-(?=\d)/gi, `$&${gap}`)
      // Addresses such as `https://…` and `www.…`, and emoji such as `:b:`.
      .replaceAll(/:(?=\/\/|[\w+-]+:)|www(?=\.)/gi, `$&${gap}`)
  );
}
