/** Makes a text for a regular expression. It skips lookarounds and backreferences, so the caller must test it. */

const tokens =
  /\[(?:\\.|[^\]\\])*\]|\\(?:[pPu]\{[^}]*\}|u\w{4}|x\w\w|.)|\((?:\?(?:<?[=!]|:|<\w+>))?|(?:[*+?]|\{\d+,?\d*\})\??|./gsu;
const characters = [...'a1A', ...Array.from({ length: 256 }, (_, code) => String.fromCharCode((code + 32) % 256))];
const lengthMax = 10_000;

export const regExpOf = (pattern: string): RegExp => new RegExp(pattern, /\\[pPu]\{/.test(pattern) ? 'u' : '');

/** The least and the most repetitions. `undefined`: the token is no quantifier. */
function boundsOf(token = ''): readonly [number, number] | undefined {
  const [, min, comma, max] = /^\{(\d+)(,?)(\d*)/.exec(token) ?? [];
  if (min !== undefined) return [Number(min), Number(comma ? max || lengthMax : min)];
  return /^[*+?]/.test(token) ? [token[0] === '+' ? 1 : 0, token[0] === '?' ? 1 : lengthMax] : undefined;
}

/** Each quantifier comes as close to `repeats` as it may. Each `variant` chooses other characters. */
export function textMatching(pattern: string, repeats: number, variant: number): string {
  const rest: string[] = pattern.match(tokens) ?? [];
  const atom = (token: string): string => {
    if (token.startsWith('(')) {
      const inner = group();
      return /[=!]$/.test(token) ? '' : inner;
    }
    if (/^(?:[$^]|\\[bB])$/.test(token)) return '';
    const set = regExpOf(token);
    const members = [...new Set([...characters, ...token])].filter((one) => set.test(one));
    return members[variant % members.length] ?? '';
  };
  const group = (): string => {
    let text = '';
    let first: string | undefined;
    for (let token = rest.shift(); token !== undefined && token !== ')'; token = rest.shift()) {
      if (token === '|') first ??= text;
      const once = atom(token);
      const bounds = boundsOf(rest[0]);
      if (bounds !== undefined) rest.shift();
      const [min, max] = bounds ?? [1, 1];
      text += once.repeat(Math.min(Math.max(min, repeats), max, lengthMax)).slice(0, lengthMax);
    }
    return first ?? text;
  };
  return group();
}
