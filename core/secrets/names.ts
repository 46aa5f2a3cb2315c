/** Tells by their names which variables, columns, fields, headers and parameters hold secrets. */

/**
 * What a name says of its value. Tokens and keys are often no credentials: fencing tokens, the keys of a store. A
 * `mention` has such a word before its end, as both `api_key_maps` and `key_prefix` have.
 */
type Kind = 'credential' | 'token' | 'key' | 'mention' | 'other';

/** Every secret name has one of these in it. A pattern without groups, for a search that ignores case. */
export const secretStems = 'pass|pwd|secret|token|key|auth|cookie|credential|sig|assertion';

const credential =
  /passw|passphrase|secret|credential|signature|cookie|authorization|(?:\b(?:pass|pwd|sig|auth|assertion|authentication)|requirepass|masterauth|(?:api|access|private|signing|encryption|license|master|auth|subscription) ?keys?)$/;
const evidence = /idempoten|fenc|dedup|routing|partition|public|(?:lock|lease|cache|sort|shard|object) key/;
/** `PASSWORD_FILE` and `token_type` are about a secret, and are none. */
const aboutOne =
  / (?:file|path|dir|url|uri|endpoint|host|port|method|type|name|header|user|id|ttl|at|in|count|length|enabled|required|status|state)$/;

const mention = /\b(?:pass|pwd|auth|sig)\b|key\b/;

/** `api key maps`, for `API_KEY_MAPS` and `apiKeyMaps`. */
export const wordsOf = (name: string): string =>
  name
    .replace(/%5[bd]/gi, ' ')
    .replace(/(?<=[a-z])(?=[A-Z])|[^A-Za-z]+/g, ' ')
    .trim()
    .toLowerCase();

/** These words name no secret, whichever secret word is among them. */
export const isAboutSecret = (words: string): boolean =>
  aboutOne.test(words) || (evidence.test(words) && !/passw|secret|api ?key/.test(words));

export function kindOf(name: string): Kind {
  const words = wordsOf(name);
  if (isAboutSecret(words)) return 'other';
  if (evidence.test(words)) return 'mention';
  if (credential.test(words)) return 'credential';
  if (words.includes('token')) return 'token';
  if (words.endsWith('key')) return 'key';
  return mention.test(words) ? 'mention' : 'other';
}

export const namesCredential = (name: string): boolean => ['credential', 'token'].includes(kindOf(name));

/** Nothing, a switch, a mask, or a placeholder such as `$1`, `${KEY}`, and the `*` and `$order` of an effect. */
const noValue = /^(?:|true|false|on|off|yes|no|none|null|undefined|[*?]|\*\*\*.*|\$\w+|\$\{\w+\})$/is;
const counter = /^-?\d{1,19}(?:\.\d+)?$/;
/** How far a number has moved, in an effect. An entry of the accept file with a mask there would accept any amount. */
const difference = /^[+-]\d{1,9}(?:\.\d+)?$/;
/** Under names such as `auth`, settings choose a method. */
const method =
  /^(?:basic|bearer|digest|jwt|oauth2?|oidc|session|cookie|token|fencing|trust|md5|scram[\w-]*|v\d)(?:,\w+=|$)/i;
/** As providers generate them. A UUID, or a key such as `order-17`, is none. */
const generated = /^(?=.*[a-z])(?=.*[A-Z])[\w+/=-]{20,}$|^[\da-f]{32,}$/;
const namesMax = 10_000;

/** Is this value a secret under this name? */
export type NameRule = (name: string, value: string) => boolean;

/** `isStrict`: every token and key counts, whatever it looks like. */
export function nameRule(isStrict: boolean): NameRule {
  // It is asked about each property of each request.
  const kinds = new Map<string, Kind>();
  return (name, value) => {
    let kind = kinds.get(name);
    if (kind === undefined) {
      kind = kindOf(name);
      if (kinds.size < namesMax) kinds.set(name, kind);
    }
    if (kind === 'other') return false;
    if (kind === 'mention') return generated.test(value);
    const fits = isStrict || kind === 'credential' || (kind === 'token' ? !counter.test(value) : generated.test(value));
    const isMethod = method.test(value) && !/pass|pwd|secret/i.test(name);
    return fits && !noValue.test(value) && !difference.test(value) && !isMethod;
  };
}
