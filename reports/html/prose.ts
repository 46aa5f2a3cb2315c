/** Formats a sentence so that names like `replica-2` don't break at the hyphen. */
import { html, type Markup } from './markup.ts';

/**
 * A word, or several that `-`, `/`, `:` or `.` join. One run of characters, so that a long value takes no longer than
 * its length: looking for the joints here would try each of its characters as a beginning.
 */
const run = /([\p{L}\p{N}_][\p{L}\p{N}_\-/:.]*[\p{L}\p{N}_])/u;
/** Names of nodes, keys and functions. */
const identifier = /^[\p{L}\p{N}_]+(?:[-/:.][\p{L}\p{N}_]+)+$/u;
/** Longer names may break, because a phone would have to scroll otherwise. */
const maxUnbrokenCharacters = 28;

export function prose(text: string): readonly Markup[] {
  return text
    .split(run)
    .map((part, position) =>
      position % 2 === 1 && part.length <= maxUnbrokenCharacters && identifier.test(part)
        ? html`<span class="whole">${part}</span>`
        : html`${part}`,
    );
}
