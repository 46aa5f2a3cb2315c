/**
 * Variables in a compose file: `$NAME`, `${NAME}`, `${NAME:-default}`, `${NAME:?message}`, `${NAME:+other}`, and `$$`
 * for a `$`.
 */
type Values = Readonly<Record<string, string | undefined>>;

/** The innermost `${…}` has no braces in it, so nested defaults are replaced from the inside. */
const variable = /\$(?:([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?)([-?+])([^{}]*))?\})/g;
/** Stand for characters that must not be read as part of a variable again. */
const hidden = { $: '\uE000', '{': '\uE001', '}': '\uE002' } as const;

const hide = (text: string): string => text.replace(/[${}]/g, (character) => hidden[character as keyof typeof hidden]);
const reveal = (text: string): string =>
  text.replaceAll(hidden.$, '$').replaceAll(hidden['{'], '{').replaceAll(hidden['}'], '}');

/** Throws if a variable with `?` has no value. */
export function interpolate(text: string, values: Values): string {
  let current = text.replaceAll('$$', () => hidden.$);
  for (;;) {
    const next = current.replace(
      variable,
      (_, bare?: string, braced?: string, colon?: string, sign?: string, other?: string) => {
        const name = bare ?? braced ?? '';
        const value = Object.hasOwn(values, name) ? values[name] : undefined;
        const isSet = value !== undefined && (colon !== ':' || value !== '');
        if (sign === '?' && !isSet) throw new Error(`the variable ${name} has no value: ${reveal(other ?? '')}`);
        if (sign === '+') return isSet ? (other ?? '') : '';
        return isSet ? hide(value) : (other ?? '');
      },
    );
    if (next === current) return reveal(current);
    current = next;
  }
}

/** The variables that have a default in the text, with it. */
export function defaultsIn(text: string): readonly (readonly [name: string, value: string])[] {
  return [...text.replaceAll('$$', '').matchAll(variable)].flatMap(([, , name, , sign, other = '']) =>
    name !== undefined && sign === '-' && !other.includes('$') ? [[name, other] as const] : [],
  );
}

/** Applies `change` to every text in a parsed file. */
export function mapTexts(value: unknown, change: (text: string) => string): unknown {
  if (typeof value === 'string') return change(value);
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, mapTexts(item, change)]));
}
