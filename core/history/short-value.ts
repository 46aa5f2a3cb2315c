/** The JSON text of a value, for a sentence. */
export function shortValue(value: unknown): string {
  return shortText(JSON.stringify(value ?? null));
}

/** Cuts long text, because it would hide the rest of the sentence. */
export function shortText(text: string, limit = 100): string {
  if (text.length <= limit) return text;
  // Don't keep half of a surrogate pair: it is no character.
  return `${text.slice(0, limit - 20).replace(/[\uD800-\uDBFF]$/, '')}… (${text.length} characters)`;
}
