/**
 * Masks the secrets in what a run writes or prints: by their names, and by the values of secret variables. The rules
 * are in docs/reference/run-files.md. A run works with the real values, and masks them only as they leave it.
 *
 *     const secrets = new Secrets();
 *     secrets.learn({ STRIPE_KEY: 'sk_test_51Hx9' });
 *     secrets.shown('password=a note=sk_test_51Hx9'); // password=*** note=***STRIPE_KEY***
 */
import { maskByName, mayNameSecret } from './by-name.ts';
import { isDistinctive, KnownValues } from './by-value.ts';
import { likelySecretsIn } from './in-variables.ts';
import { kindOf, type NameRule, nameRule } from './names.ts';
import { mapStrings } from './strings.ts';

export { maskInSource } from './in-source.ts';
export { namesCredential } from './names.ts';

const plainMask = '***';
const labelledMask = /\*\*\*[\w.-]+\*\*\*/g;
const maskOf = (label: string | number): string => plainMask + label + plainMask;
/** A system may sign each request, and a run may have millions. */
const rememberedMax = 100_000;

export const hasMask = (text: string): boolean => text.includes(plainMask);
/** For a pattern that was copied from a report, and in which `*` stands for any text. */
export const asWildcards = (pattern: string): string => pattern.replace(labelledMask, '*');
/** It doesn't name a variable, so its secret may not be masked everywhere. */
export const isNumbered = (mask: string): boolean => /^\*+[\da-f]+\*+$/.test(mask);

export const isSecretVariable = (name: string, value: string): boolean => nameRule(true)(name, value);

export class Secrets {
  readonly #usual = nameRule(false);
  readonly #strict = nameRule(true);
  readonly #known = new KnownValues();
  /** The masks of known values, which have the names of their variables. */
  readonly #named = new Map<string, string>();
  /** Those of them that only `likelySecretsIn` has found. */
  readonly #guessed = new Set<string>();
  /** The masks that `stored` has given out, and the same the other way round. */
  readonly #masks = new Map<string, string>();
  readonly #originals: Map<string, string>;
  #salt: Buffer | undefined;
  readonly #publicNames: readonly string[];
  /** Is called when `learn` has found a new value. */
  onLearned: (() => void) | undefined;

  /**
   * `publicNames` are those of nodes and the like: a password that is also such a name is no secret, and evidence is
   * joined by them. `originals` are those of a stored run.
   */
  constructor(publicNames: readonly string[] = [], originals: Iterable<readonly [string, string]> = []) {
    this.#publicNames = publicNames;
    this.#originals = new Map(originals);
    for (const [mask, original] of this.#originals) {
      this.#masks.set(original, mask);
      if (!isNumbered(mask)) this.#add(mask.replaceAll('*', ''), original);
    }
  }

  /** What has been masked, by mask, except behind a plain `***`. It is secret. */
  get originals(): ReadonlyMap<string, string> {
    return this.#originals;
  }

  /** The masks of the values that it has learned, by value. It is secret. */
  get known(): ReadonlyMap<string, string> {
    return this.#named;
  }

  /** Takes the values of variables with secret names, and the secrets in the others, such as the password of a URL. */
  learn(variables: Readonly<Record<string, unknown>>): void {
    const before = this.#named.size;
    for (const [name, value] of Object.entries(variables)) {
      if (typeof value !== 'string' || name === 'PWD') continue;
      // The secret of a webhook's URL is its path.
      if (kindOf(name) !== 'mention' && this.#strict(name, value))
        this.#add(name, /^https?:\/\/[^/]+\/(.{16,})$/.exec(value)?.[1] ?? value);
      maskByName(value, this.#usual, (secret) => {
        for (const form of [secret, decoded(secret)]) this.#add(name, form);
        return plainMask;
      });
      for (const secret of likelySecretsIn(name, value, this.#strict))
        for (const form of [secret, decoded(secret)]) this.#add(name, form, 'guessed');
    }
    if (this.#named.size > before) this.onLearned?.();
  }

  /**
   * For people. The masks are the same in every run, so an accept file can have them. `strict` takes every token and
   * key for a credential, as they are in calls of outside services.
   */
  readonly shown = <Data>(data: Data, rule?: 'strict'): Data => {
    const byValue = (text: string): string => this.#known.mask(text, (_, value) => this.#storedMask(value));
    return mapStrings(
      data,
      masking(rule ? this.#strict : this.#usual, () => plainMask, byValue),
      byValue,
    );
  };

  /** For evidence. Different secrets get different masks, and `revealed` takes them off again. */
  stored<Data>(data: Data): Data {
    return mapStrings(data, this.#store, this.#storeValues);
  }

  /** A quick look, for what is written very often. `false`: the text has none. */
  readonly mayBeIn = (text = ''): boolean => mayNameSecret(text, this.#usual) || this.#known.mayBeIn(text);

  /** Only by value, which masks a secret wherever it stands. So whatever was equal in the data stays equal. */
  storedValues<Data>(data: Data): Data {
    return this.#known.isEmpty ? data : mapStrings(data, this.#storeValues, this.#storeValues);
  }

  /** `onUnknown` is called with each mask that has to stay. */
  revealed<Data>(data: Data, onUnknown?: (mask: string) => void): Data {
    const original = (mask: string): string => {
      const found = this.#originals.get(mask);
      if (found === undefined) onUnknown?.(mask);
      return found ?? mask;
    };
    const reveal = (text: string): string => (hasMask(text) ? text.replace(labelledMask, original) : text);
    return mapStrings(data, reveal, reveal);
  }

  readonly #storedMask = (secret: string): string => {
    const earlier = this.#masks.get(secret);
    if (earlier !== undefined) return earlier;
    const named = this.#named.get(secret);
    if (named === undefined && this.#masks.size >= rememberedMax) return maskOf(this.#digestOf(secret));
    const mask = named === undefined || this.#originals.has(named) ? maskOf(this.#masks.size + 1) : named;
    // A slice of a string keeps all of it in memory; a clone doesn't.
    const original = structuredClone(secret);
    this.#masks.set(original, mask);
    // One rule may find what another has masked a part of.
    this.#originals.set(mask, this.revealed(original));
    return mask;
  };

  readonly #storeValues = (text: string): string => this.#known.mask(text, this.#storedMask);
  readonly #store = masking(this.#usual, this.#storedMask, this.#storeValues);

  #digestOf(secret: string): string {
    // Only now, since the terminal needs this file, and `--help` would take longer to start.
    const { createHmac, randomBytes } = process.getBuiltinModule('node:crypto');
    this.#salt ??= randomBytes(16);
    return createHmac('sha256', this.#salt).update(secret).digest('hex').slice(0, 16);
  }

  /**
   * With `API_KEY_MAPS: ${MAPS_API_KEY}`, two variables have one value. The one that is certainly a secret names the
   * mask, whichever comes first, so that better guesses don't change the masks that accept files have.
   */
  #add(variable: string, value: string, how?: 'guessed'): void {
    if (!isDistinctive(value) || this.#publicNames.some((name) => name.includes(value))) return;
    const isKnown = this.#named.has(value);
    if (isKnown && (how === 'guessed' || !this.#guessed.delete(value))) return;
    if (how === 'guessed') this.#guessed.add(value);
    this.#named.delete(value);
    const label = variable.replace(/[^\w.-]|^\d/g, '_');
    const taken = new Set(this.#named.values());
    let mask = maskOf(label);
    for (let count = 2; taken.has(mask); count += 1) mask = maskOf(`${label}-${count}`);
    this.#named.set(value, mask);
    if (!isKnown) this.#known.add(value);
  }
}

function masking(isSecret: NameRule, byName: (secret: string) => string, byValue: (text: string) => string) {
  return (text: string, name: string): string => {
    if (isSecret(name, text)) return byName(text);
    // A flag and its value are two words of a list.
    const flag = name === '-u' || name === '--user' ? `${name} ` : '';
    return byValue(maskByName(flag + text, isSecret, byName).slice(flag.length));
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
