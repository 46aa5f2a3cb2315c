/** Finds the secrets of a variable that its name doesn't end in, and that no `password=` stands before. */
import { isAboutSecret, type NameRule, wordsOf } from './names.ts';

/** The variable's name and its value. */
type Finder = (name: string, value: string, isSecret: NameRule) => readonly string[];

/** As in `API_KEY_MAPS`, `DB_PASS_REPORTS` and `STRIPE_KEY_TEST`. */
const plainlySecret =
  /passw|secret|\b(?:pass|pwd)\b|(?:api|access|private) ?key|key(?: (?:test|live|prod|production|staging|dev|sandbox|old|new))+$/;
/** As in `KEY_OF_MAPS`, but also in `KEY_SERIALIZER`, so the value must decide. */
const maybeSecret = /keys?\b|\b(?:auth|sig)\b/;
const aboutSetting = / (?:prefix|suffix|format|pattern|mode|field|param|db|database|table|source)$/;
/** It may be the name of a stand-in, by which evidence is joined. */
const hostName = /^(?:[a-z\d-]+\.)+[a-z]+(?::\d+)?$/;

/** A part of it has letters and digits in it, or too many capitals for camel case, or is too long for a word. */
export function looksRandom(text: string): boolean {
  return text.split(/[^A-Za-z\d]+/).some((part) => {
    if (part.length < 8 || /^\d+$/.test(part) || /^v\d+(?:alpha|beta)\d*$/.test(part)) return false;
    const capitals = part.replace(/[^A-Z]/g, '').length;
    const isMixed = capitals < part.length && capitals > part.length / 4;
    return /\d/.test(part) || isMixed || /[a-z]{24}|[A-Z]{24}/.test(part);
  });
}

const asWhole: Finder = (name, value, isSecret) => {
  const words = wordsOf(name);
  // That of a broker is a name. That of an alerting service is generated, and lets its owner raise alarms.
  if (words.endsWith('routing key') && /^[A-Za-z\d]{32}$/.test(value)) return [value];
  if (isAboutSecret(words) || aboutSetting.test(words) || hostName.test(value)) return [];
  // Not even a password is a secret if it is a switch or a placeholder.
  if (!isSecret('password', value)) return [];
  return plainlySecret.test(words) || (maybeSecret.test(words) && looksRandom(value)) ? [value] : [];
};

const urls = /\b(?<scheme>[a-z][a-z\d+]*):\/\/(?:(?<user>[^\s/:@]*)(?::[^\s/@]*)?@)?[^\s/?#]*(?<rest>[^\s"'#]*)/gi;

const shortCode = /^(?!v\d)(?=.*\d[a-z])[a-z\d]{6,7}$/i;

/**
 * The URL of a webhook is all that a caller needs. Each segment counts by itself, because the name of a seam has `:id`
 * for some of them, and the record of its request lists those apart.
 */
const inUrls: Finder = (name, value) => {
  const isHook = /hook|secret/i.test(name);
  const lengthMin = isHook ? 8 : 16;
  return [...value.matchAll(urls)].flatMap(({ groups: { scheme = '', user = '', rest = '' } = {} }) => {
    // For other schemes, the path names a database or a queue.
    const segments = /^(?:http|ws)s?$/i.test(scheme) ? rest.split(/[?&][^=&]*=|[/?&]/) : [];
    const secrets = [user, ...segments].filter((part) => part.length >= lengthMin && looksRandom(part));
    // A code too short to be masked wherever it stands is masked with the rest of its path.
    const hasShortCode = isHook && secrets.length === 0 && segments.some((part) => shortCode.test(part));
    return hasShortCode ? [rest.slice(1)] : secrets.sort((a, b) => b.length - a.length);
  });
};

const pairs = /(?:^|;) *([\w .]+?) *= *(?:\{([^}]*)\}|([^;]*))/g;

/** `Server=db;Password=a`, as ADO.NET, ODBC, JDBC and Azure have it. */
const inPairs: Finder = (_name, value, isSecret) =>
  [...(value.includes(';') ? value.matchAll(pairs) : [])].flatMap(([, name = '', braced, plain]) => {
    const secret = braced ?? plain?.trim() ?? '';
    return isSecret(name, secret) ? [secret] : [];
  });

const login = /^(?:jdbc:oracle:\w+:)?[\w.-]+(?::(?!\/\/)|\/)(\S+)@(?:\/|[\w.-]+(?::\d+(?:[/:?]|$)|\/\w))/;

/**
 * Without a scheme: `user:password@/shop` and `user:password@db:5432/shop` in Go, `user/password@db:1521` in Oracle.
 */
const inLogin: Finder = (_name, value) => login.exec(value)?.slice(1) ?? [];

export const likelySecretsIn: Finder = (name, value, isSecret) =>
  [asWhole, inUrls, inPairs, inLogin].flatMap((find) => find(name, value, isSecret));
