/** Short labels for operations: `write(2)`, `read → 4`, `cas(1 → 3) → failed`. */
import { type Operation, shortValue } from '../../core/history/index.ts';

export type Outcome = 'ok' | 'fail' | 'info';

export function outcomeOf(completion: Operation | undefined): Outcome {
  return completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
}

/** A value as JSON on one line, cut if it is long. A missing value is `null`. */
export function valueText(value: unknown): string {
  return shortValue(value);
}

/** How many characters to show before and after the first difference of two texts. */
const aroundDifference = 15;

/**
 * Like `valueText` for each value. If two different values would look the same, each text shows the part in which they
 * begin to differ.
 */
export function distinctTexts(values: readonly unknown[]): readonly string[] {
  const whole = values.map((value) => JSON.stringify(value ?? null));
  const short = values.map(valueText);
  // The length alone doesn't tell a reader how two values differ.
  const shown = short.map((text) => text.replace(/ \(\d+ characters\)$/, ''));
  return whole.map((text, at) => {
    const alike = whole.filter((other, place) => other !== text && shown[place] === shown[at]);
    if (alike.length === 0) return short[at] as string;
    const places = [...new Set(alike.map((other) => firstDifference(text, other)))].sort((a, b) => a - b);
    const parts = places.map((place) => partOf(text, place - aroundDifference, place + aroundDifference));
    return `${partOf(text, 0, aroundDifference)}…${parts.join('…')}… (${text.length} characters, differs at character ${places.map((place) => place + 1).join(', ')})`;
  });
}

/** Leaves out half of a surrogate pair at either end: it is no character. */
const partOf = (text: string, from: number, to: number): string =>
  text.slice(Math.max(0, from), to).replace(/^[\uDC00-\uDFFF]|[\uD800-\uDBFF]$/g, '');

function firstDifference(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one[at] === other[at]) at++;
  return at;
}

/** Operations whose result matters, so that it is always part of the label. */
const functionsWithResult: ReadonlySet<string> = new Set(['read', 'get', 'dequeue', 'pop', 'contains', 'txn']);

/** The operation never changes the state. */
export function onlyObserves({ f }: Operation): boolean {
  return f === 'read' || f === 'get' || f === 'contains';
}

export function callLabel(invocation: Operation, completion: Operation | undefined): string {
  const outcome = outcomeOf(completion);
  const { f, value: input } = invocation;
  const suffix = outcome === 'fail' ? ' → failed' : outcome === 'info' ? ' → ?' : '';
  if (f === 'cas' && Array.isArray(input) && input.length === 2) {
    const answer = completion?.value === false ? ' → false' : '';
    return `cas(${valueText(input[0])} → ${valueText(input[1])})${suffix || answer}`;
  }
  const output = completion?.value ?? null;
  const hasResult = functionsWithResult.has(f);
  const argument =
    input === null || input === undefined || (hasResult && f !== 'contains' && f !== 'txn') ? '' : valueText(input);
  const name = argument === '' && hasResult ? f : `${f}(${argument})`;
  if (suffix !== '') return `${name}${suffix}`;
  // Otherwise the result is left out if it is null or the same as the argument.
  const repeats = JSON.stringify(output) === JSON.stringify(input);
  return hasResult || !(output === null || repeats) ? `${name} → ${valueText(output)}` : name;
}
