/** Takes the ids out of a path, a key or a subject, so that equal requests about different objects have one name. */

const lengthMax = 200;
/** With a digit, but no version such as `v2`. Or a long run of hexadecimal letters, or with `@` or an escape. */
const isId = /^(?!v\d{1,2}$).*[\d@%]|^[a-f-]{16,}$/is;

export interface Masked {
  /** `/orders/:id/cancel` */
  readonly text: string;
  readonly ids: readonly string[];
}

/** `placeholder` stands for each segment that looks like an id. */
export function masked(text: string, separator: string, placeholder = ':id'): Masked {
  const ids: string[] = [];
  const segments = text.slice(0, lengthMax).split(separator);
  for (const [at, segment] of segments.entries()) {
    if (!isId.test(segment)) continue;
    ids.push(segment);
    segments[at] = placeholder;
  }
  return { text: segments.join(separator), ids };
}
