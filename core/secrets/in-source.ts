/**
 * Masks keys that are written into source code, in any language. A key may stand where nothing names it, as in
 * `new Client('…')`, so its shape decides. No verdict depends on an excerpt, so hashes and ids may be masked too.
 */
import { looksRandom } from './in-variables.ts';
import { nameRule } from './names.ts';

const mask = '***';
/** A string on one line, or else a comment. */
const literals = /(["'`])((?:\\.|(?!\1)[^\\\n])*)\1|(?:\/[/*]|# ).*/g;
/** An earlier mask, which keeps its label, or a run of the alphabets of base64. Dots join the parts of a JWT. */
const tokens = /\*\*\*[\w.-]+\*\*\*|[\w+/-]+(?:\.[\w-]{16,})*/g;
/** Outside strings, a shorter token is taken for an identifier. */
const bareLengthMin = 16;
const identifier = /^(?:[A-Za-z][a-z]+(?![a-z])|[A-Z]{2,12}(?![A-Z][A-Z])|[A-Z]?\d{1,3}(?!\d)|_){1,7}$/;
/** UUIDs and licence keys, whose single groups are too short to look random. */
const inGroups = /^(?=.*\d)(?=.*[a-z])(?:[a-z\d]{4,}-){3}/i;
const unpronounceable = /[b-df-hj-np-tv-xz]{7}|\d{20}/i;
const likePassword = /^(?=.*[a-z])(?=.*\d)(?=.*[!@#$%^&])[\w!@#$%^&*+?~-]{8,}$/i;
const variableName = /^[A-Z][A-Z\d]*(?:_[A-Z\d]+)+$/;

/** How a name gets the string that follows. */
const bindings = [
  // `password: string = `, `password := `, `env.TOKEN ?? `, `ENV['TOKEN'] || `, `setPassword(`
  /([\w-]+)["'\])]*(?:: ?&?\w+| string)?\s*(?:[=:?|>(]+|or\b)\s*[a-z@]?$/,
  // `getenv('TOKEN', `, `ENV.fetch('TOKEN') { `
  /\(\s*["']([\w.-]+)["'](?:,\s*(?:default ?[=:])?|\) \{)\s*$/,
  // `const token = options.given ?? `
  /(\w+) ?[=:][^=:,;]*(?:\?\?|\|\||\bor)\s*$/,
];
const bindingLengthMax = 120;

const isGenerated = (token: string): boolean =>
  !token.startsWith(mask) && (looksRandom(token) || inGroups.test(token) || unpronounceable.test(token));

/** The result has as many lines as `code`. */
export function maskInSource(code: string): string {
  const [usual, strict] = [nameRule(false), nameRule(true)];
  const isNamed = (value: string, at: number): boolean =>
    bindings.some((binding) => {
      const name = binding.exec(code.slice(Math.max(0, at - bindingLengthMax), at))?.[1] ?? '';
      return (variableName.test(name) ? strict : usual)(name, value) && !variableName.test(value);
    });
  const inLiteral = (whole: string, quote: string, value: string | undefined, at: number): string =>
    value !== undefined && (likePassword.test(value) || isNamed(value, at))
      ? quote + mask + quote
      : whole.replace(tokens, (token) => (isGenerated(token) ? mask : token));
  // What seems to be code may be the inside of a string of several lines, such as a private key.
  const inCode = (token: string): string =>
    token.length >= bareLengthMin && isGenerated(token) && !identifier.test(token) ? mask : token;
  return code.replace(literals, inLiteral).replace(tokens, inCode);
}
