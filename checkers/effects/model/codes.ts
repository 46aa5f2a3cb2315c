/**
 * The proxies take a segment of a path for an id if it has a digit. But a short random code, such as the `XPFEP` of an
 * order, has none at times, and its request would have another name in each run. So a segment counts as an id too if it
 * differs among the runs without faults, or could be such a code, unless the warm-up had the same, as in
 * `/states/PENDING`.
 */

/** A request, or the answer to a form. */
const path = /^(?:[A-Z]+|redirect to) \/\S*$/;
const anyId = ':id';

/** With three capitals or more, and not words as in `addPaymentToOrder`. */
const code = /(?<=\/)(?![a-z]*(?:[A-Z][a-z]+)+(?:\/|$))(?=(?:[a-z_-]*[A-Z]){3})[A-Za-z_-]{4,}(?=\/|$)/g;
/** Two shorter words may well be as long as each other. */
const idLengthLeast = 6;

/** `POST /cart (buy)` was `POST /cart` before server actions had names, and files of users may still say that. */
export const withoutActions = (text: string): string => text.replace(/(?<=POST \/\S*) \(\w+\)/g, '');

/** `EVAL jobs (sha1:930269f3)` without what tells it from the other scripts on its key. */
export const withoutScripts = (text: string): string => text.replace(/ \((?:sha1|function):\w*\)/g, '');

export const withoutCodes = (name: string): string => (path.test(name) ? name.replace(code, anyId) : name);

export class RequestNames {
  /** In the warm-up all names are kept as they are. Absent: a fault may send the customer elsewhere. */
  run: 'warm-up' | 'without faults' | undefined;
  /** The names with ids, each with the lengths that these have had, and those of scripts whose text varies. */
  readonly lessons = new Map<string, readonly number[]>();
  readonly #known = new Set<string>();

  adopt(lessons: RequestNames['lessons']): void {
    for (const [name, lengths] of lessons)
      this.lessons.set(name, [...new Set([...(this.lessons.get(name) ?? []), ...lengths])]);
  }

  /** `ids`: those that the proxy has taken out of it. */
  readonly steady = (name: string, ids: readonly string[] = []): string => {
    if (name.includes(' (sha1:')) return this.#steadyScript(name);
    const plain = withoutActions(name);
    if (plain !== name) return this.steady(plain, ids) + name.slice(plain.length);
    if (!path.test(name)) return name;
    if (this.run !== undefined)
      this.#addLengths(
        name,
        ids.map(({ length }) => length),
      );
    if (this.run === 'warm-up') this.#known.add(name);
    if (this.#known.has(name)) return name;
    if (this.run === 'without faults' && this.#templateOf(name) === undefined) this.#learnFrom(name);
    return this.#templateOf(name) ?? withoutCodes(name);
  };

  /** Code that puts values into the text of a script sends another SHA-1 each time. Its key alone must name that. */
  #steadyScript(name: string): string {
    if (this.run === 'warm-up') this.#known.add(name);
    if (this.#known.has(name)) return name;
    const plain = withoutScripts(name);
    if (this.run === 'without faults' && this.#known.values().some((known) => withoutScripts(known) === plain))
      this.lessons.set(plain, []);
    return this.lessons.has(plain) ? plain : name;
  }

  #addLengths(name: string, lengths: readonly number[]): void {
    const long = lengths.filter((length) => length >= idLengthLeast);
    if (long.length > 0) this.lessons.set(name, [...new Set([...(this.lessons.get(name) ?? []), ...long])]);
  }

  #templateOf(name: string): string | undefined {
    const segments = name.split('/');
    return [...this.lessons].find(([template, lengths]) => {
      const parts = template.split('/');
      const fits = (segment: string, at: number): boolean =>
        segment === parts[at] || (parts[at] === anyId && lengths.includes(segment.length));
      return parts.length === segments.length && segments.every(fits);
    })?.[0];
  }

  /** The warm-up had another word of the same length in its place. */
  #learnFrom(name: string): void {
    const segments = name.split('/');
    for (const known of this.#known) {
      const parts = known.split('/');
      const differing = segments.filter((segment, at) => segment !== parts[at]);
      const areIds = segments.every(
        (one, at) => one === parts[at] || (at > 0 && one.length >= idLengthLeast && one.length === parts[at]?.length),
      );
      if (parts.length === segments.length && areIds)
        this.#addLengths(
          segments.map((one, at) => (one === parts[at] ? one : anyId)).join('/'),
          differing.map(({ length }) => length),
        );
    }
  }
}
