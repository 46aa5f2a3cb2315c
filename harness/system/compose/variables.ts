/**
 * Variables in a compose file: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:?message}`, `${NAME:+other}`, and `$$`
 * for a `$`.
 */
export type Values = Readonly<Record<string, string | undefined>>;

interface Variable {
  readonly name: string;
  /** Such as `:-`. Empty if there is none. */
  readonly operator: string;
  /** What follows the operator. It can have variables of its own. */
  readonly operand: string;
}

/** Splits a text into plain parts and variables. */
function* partsOf(text: string): Generator<string | Variable> {
  const start = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:\}|(:?[-?+])))/g;
  let read = 0;
  for (let found = start.exec(text); found !== null; found = start.exec(text)) {
    const [, bare, name = bare, operator = ''] = found;
    const end = operator === '' ? start.lastIndex : closingBrace(text, start.lastIndex);
    if (end < 0) break;
    yield text.slice(read, found.index);
    yield name === undefined ? '$' : { name, operator, operand: text.slice(start.lastIndex, end) };
    read = operator === '' ? end : end + 1;
    start.lastIndex = read;
  }
  yield text.slice(read);
}

/** An operand can have braces of its own, as JSON does. If they don't pair, compose takes the last one. */
function closingBrace(text: string, from: number): number {
  let depth = 1;
  for (let index = from; index < text.length; index++) {
    if (text[index] === '{') depth += 1;
    if (text[index] === '}') depth -= 1;
    if (depth === 0) return index;
  }
  return text.includes('}', from) ? text.lastIndexOf('}') : -1;
}

/** Throws if a variable with `?` has no value. */
export function interpolate(text: string, values: Values): string {
  const replaced = ({ name, operator, operand }: Variable): string => {
    const value = Object.hasOwn(values, name) ? values[name] : undefined;
    const isSet = value !== undefined && (!operator.startsWith(':') || value !== '');
    if (operator.endsWith('+')) return isSet ? interpolate(operand, values) : '';
    if (isSet) return value;
    if (operator.endsWith('?')) throw new Error(`the variable ${name} has no value: ${operand}`);
    return interpolate(operand, values);
  };
  return [...partsOf(text)].map((part) => (typeof part === 'string' ? part : replaced(part))).join('');
}

/** The variables that have a default in the text, with it. */
export function defaultsIn(text: string): readonly (readonly [name: string, value: string])[] {
  return [...partsOf(text)].flatMap((part) => {
    if (typeof part === 'string') return [];
    const { name, operator, operand } = part;
    return operator.endsWith('-') && !operand.includes('$') ? [[name, operand] as const] : defaultsIn(operand);
  });
}

/** Applies `change` to every text in a parsed file. */
export function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapTexts(item, change)]));
}
