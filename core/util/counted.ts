/**
 * Makes the words of a sentence agree with its numbers:
 *
 *     counted`${lost} element[s] [is|are] missing`      1 element is missing, 2 elements are missing
 *
 * A choice follows the last number before it, or the first number if it comes before all of them. Only the template is
 * read for choices, so brackets in the values stay as they are.
 */
export function counted(template: TemplateStringsArray, ...values: readonly (string | number)[]): string {
  let count = values.find((value) => typeof value === 'number');
  let text = '';
  for (const [position, words] of template.entries()) {
    const value = values[position] ?? '';
    text += `${words.replace(choice, count === 1 ? '$1' : '$2')}${value}`;
    if (typeof value === 'number') count = value;
  }
  return text;
}

/** `[singular|plural]`, or `[plural]` where the singular has nothing. */
const choice = /\[(?:([^[\]|]*)\|)?([^[\]|]*)\]/g;
