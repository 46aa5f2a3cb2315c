/** Finds secrets in a text by what stands before them: in URLs, JSON, XML, SQL, headers, command lines and effects. */
import { type NameRule, secretStems } from './names.ts';

type Replace = (secret: string) => string;

const letter = String.raw`[\w.%[\]-]`;
const name = `(?<name>${letter}{0,80}?(?:${secretStems})${letter}{0,40})`;
const word = `(?<!${letter})${name}`;
/** The text may have been cut before the closing quote. */
const inQuotes = (quote: string): string => String.raw`(?:[^${quote}\\\n]|\\.|${quote}${quote}){0,10000}`;
/** Without the punctuation that follows it. */
const bare = String.raw`[^\s"'](?:\S*[^\s"',;)\]}])?`;

/** What stands before a secret, and the secret. Without a `name` in it, what follows is always one. */
const places = [
  [String.raw`\w://[^\s/:@]{0,200}:`, String.raw`[^\s/?#"]{1,500}(?=@)`],
  // A token in place of the user. With other schemes, as in `postgres://shop@db`, that is only a name.
  [String.raw`\b(?:https?|wss?|nats)://`, String.raw`[^\s/:@?#"]{1,500}(?=:?@)`],
  // The driver of MySQL for Go: `user:password@tcp(db:3306)/shop`.
  [String.raw`(?<![\w.:/-])[\w.-]{1,200}:(?!//)`, String.raw`[^\s"]{1,500}?(?=@(?:tcp[46]?|unix)\()`],
  [`(?<=^|[?&;"])${name}=`, String.raw`[^&"'\s]+`],
  [`(?<![?&;"]|^)${word}=`, bare],
  // In `AccountName=a;AccountKey=b`, the rules above take all that follows `AccountName=` for its value.
  [`(?<=^|; ?)${name} ?= ?`, String.raw`[^;&"'\s]+(?=;|$)`],
  ...['"', "'"].map((quote) => [String.raw`${word}["'\x60]? ?(?::|=>?)\s{0,9}${quote}`, inQuotes(quote)]),
  // JSON in a string of JSON, as loggers print bodies.
  [String.raw`${word}\\": ?\\"`, String.raw`(?:(?!\\").){0,10000}`],
  [`<(?:\\w{1,20}:)?${name}>`, '[^<]+'],
  [`name="${name}"\r\n\r\n`, '[^\r]*'],
  // Not every name with a colon, since the name of a trial begins so: `reset-password: lost-response …`.
  [String.raw`\b(?=x-|(?:set-)?cookie: \S+=)${word}: `, String.raw`[^\r\n"']+`],
  [String.raw`\bauthorization: (?:basic|bearer|token) |\bbearer (?=\S{16})`, String.raw`[\w.~+/=-]+`],
  [`(?=--)${word} +["']?`, `(?!-)${bare}`],
  [String.raw`(?<!\S)(?:-u|--user) ["']?[^\s:]{1,200}:`, bare],
].map(([before, secret]) => new RegExp(`(?<before>${before})(?<secret>${secret})`, 'gi'));

const listLengthMax = 1000;
const separator = /[ =:<]/;
const stem = new RegExp(secretStems, 'i');
const withoutName = /bearer|:\/\/|@\w+\(|-u |--user /i;
const words = new RegExp(`${letter}+`, 'g');
const longWord = /[\w+/=-]{20}/;

/** A quick look. Much SQL has a column `key`, which holds a secret only if its value is long. */
export function mayNameSecret(text: string, isSecret: NameRule): boolean {
  if (!separator.test(text)) return false;
  if (withoutName.test(text)) return true;
  if (!stem.test(text)) return false;
  return longWord.test(text) || (text.match(words) ?? []).some((one) => stem.test(one) && isSecret(one, 'any'));
}

export function maskByName(text: string, isSecret: NameRule, replace: Replace): string {
  if (!mayNameSecret(text, isSecret)) return text;
  const masked = (whole: string, ...rest: readonly unknown[]): string => {
    const { before = '', name: found = 'password', secret = '' } = rest.at(-1) as Record<string, string | undefined>;
    if (isSecret(found, secret)) return before + replace(secret);
    // In `auth=basic,password=a`, a harmless value has taken the next ones with it.
    return secret.length < listLengthMax && /,\w+=/.test(secret)
      ? before + maskByName(secret, isSecret, replace)
      : whole;
  };
  return places.reduce((rest, place) => rest.replace(place, masked), maskInserted(text, isSecret, replace));
}

const insert = /\(([^()]{1,2000})\)\s*values\s*(?=\()/i;
const partOfRows = /'(?:[^'\\]|\\.|''){0,10000}'?|[(),]/g;

/** In `INSERT INTO users (name, token) VALUES ('a', 'b')`, the position of a value tells its name. */
function maskInserted(text: string, isSecret: NameRule, replace: Replace): string {
  const head = insert.exec(text);
  if (head === null) return text;
  const columns = head[1]?.split(',') ?? [];
  const rowsAt = head.index + head[0].length;
  let [depth, column] = [0, 0];
  const rows = text.slice(rowsAt).replace(partOfRows, (part) => {
    if (part === '(' && ++depth === 1) column = 0;
    else if (part === ')') depth -= 1;
    else if (part === ',' && depth === 1) column += 1;
    const [, value, end] = /^'(.*?)('?)$/s.exec(part) ?? [];
    return depth > 0 && value !== undefined && isSecret(columns[column] ?? '', value)
      ? `'${replace(value)}${end}`
      : part;
  });
  return text.slice(0, rowsAt) + rows;
}
