/** Finds known secrets in a text, also where they are encoded, or cut off. */

const lengthMin = 8;
/** Below 16 characters: words, or a number. */
const ordinary = /^(?:[A-Z]?[a-z_. -]*|[A-Z_]*|\d*)$/;
const pathOrUrl = /^(?:\.{1,2}|~|\/[a-z]+|\/Users)\/|^[a-z+]+:\/\//;

/** To mask `postgres`, `test` or `1` wherever they stand would mangle names and numbers, and show where they stood. */
export const isDistinctive = (value: string): boolean =>
  value.length >= lengthMin && (value.length >= 16 || !ordinary.test(value)) && !pathOrUrl.test(value);

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

function formsOf(value: string): readonly string[] {
  const bytes = Buffer.from(value);
  // In `user:password` it may begin at any of three positions. The characters at its ends depend on its neighbours.
  const base64 = [0, 1, 2].flatMap((shift) =>
    (['base64', 'base64url'] as const).map((encoding) =>
      Buffer.concat([Buffer.alloc(shift), bytes])
        .toString(encoding)
        .slice(Math.ceil((shift * 4) / 3), Math.floor(((shift + bytes.length) * 4) / 3)),
    ),
  );
  const html = value.replace(/[&<>"]/g, (character) => entities[character] ?? character);
  const inEffect = value.replace(/\s/g, '_');
  return [
    JSON.stringify(value).slice(1, -1),
    encodeURIComponent(bytes.toString()),
    new URLSearchParams({ '': value }).toString().slice(1),
    ...["'", '&#39;', '&#x27;'].map((apostrophe) => html.replaceAll("'", apostrophe)),
    ...base64,
    // An effect of `explore` has no spaces, and may have lost its digits.
    inEffect,
    inEffect.replace(/\d+(?:\.\d+)?/g, '*'),
    // A private key is logged line by line.
    ...value.split('\n').filter((line) => line.length >= 40),
  ].filter(isDistinctive);
}

export class KnownValues {
  /** By their first characters, the longest first. */
  readonly #forms = new Map<string, { readonly form: string; readonly value: string }[]>();
  #beginnings: RegExp | undefined;

  get isEmpty(): boolean {
    return this.#forms.size === 0;
  }

  add(value: string): void {
    for (const form of new Set([value, ...formsOf(value)])) {
      const alike = [...(this.#forms.get(form.slice(0, lengthMin)) ?? []), { form, value }];
      this.#forms.set(
        form.slice(0, lengthMin),
        alike.sort((a, b) => b.form.length - a.form.length),
      );
    }
    this.#beginnings = undefined;
  }

  mayBeIn(text: string): boolean {
    return !this.isEmpty && text.length >= lengthMin && text.search(this.#anyBeginning()) !== -1;
  }

  /** `replace` gets what stands in the text, and the value that this is a form or the beginning of. */
  mask(text: string, replace: (found: string, value: string) => string): string {
    if (!this.mayBeIn(text)) return text;
    const beginnings = this.#anyBeginning();
    let [masked, from] = ['', 0];
    beginnings.lastIndex = 0;
    for (let match = beginnings.exec(text); match !== null; match = beginnings.exec(text)) {
      const found = this.#at(text, match.index);
      if (found !== undefined) {
        masked += text.slice(from, match.index) + replace(found.form, found.value);
        from = match.index + found.form.length;
      }
      beginnings.lastIndex = Math.max(from, match.index + 1);
    }
    return from === 0 ? text : masked + text.slice(from);
  }

  #anyBeginning(): RegExp {
    this.#beginnings ??= new RegExp(
      [...this.#forms.keys()].map((one) => one.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|'),
      'g',
    );
    return this.#beginnings;
  }

  #at(text: string, at: number): { readonly form: string; readonly value: string } | undefined {
    const candidates = this.#forms.get(text.slice(at, at + lengthMin)) ?? [];
    const whole = candidates.find(({ form }) => text.startsWith(form, at));
    if (whole !== undefined) return whole;
    for (const { form, value } of candidates) {
      const [left = ''] = text.slice(at, at + form.length + 2).split(/…|\.\.\./, 1);
      if (form.startsWith(left) && isDistinctive(left)) return { form: left, value };
    }
    return undefined;
  }
}
