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

export const withoutCodes = (name: string): string => (path.test(name) ? name.replace(code, anyId) : name);

export class RequestNames {
  /** In the warm-up all names are kept as they are. Absent: a fault may send the customer elsewhere. */
  run: 'warm-up' | 'without faults' | undefined;
  /** The names with ids, each with the lengths that these have had. */
  readonly lessons = new Map<string, readonly number[]>();
  readonly #known = new Set<string>();

  adopt(lessons: RequestNames['lessons']): void {
    for (const [name, lengths] of lessons) this.#addLengths(name, lengths);
  }

  /** `ids`: those that the proxy has taken out of it. */
  readonly steady = (name: string, ids: readonly string[] = []): string => {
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
