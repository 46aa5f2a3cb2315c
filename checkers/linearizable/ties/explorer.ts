/**
 * A depth-first search with memoisation, for a path to an end. It remembers its answer for every place that it has
 * seen.
 */

export interface Paths<Place> {
  /** Places with the same name have the same paths. */
  nameOf(place: Place): string;
  isEnd(place: Place): boolean;
  /** No path may come back to a place. */
  following(place: Place): Iterator<Place>;
}

/** Thrown by `onStep` to end the search. */
export class LimitReached extends Error {
  readonly limit: 'time' | 'memory';

  constructor(limit: 'time' | 'memory') {
    super(`the search reached its ${limit} limit`);
    this.limit = limit;
  }
}

/** What an entry of the map and a place on the path take, besides the name. */
const bytesOfPlace = 400;

export class Explorer<Place> {
  readonly #paths: Paths<Place>;
  readonly #onStep: (bytes: number) => void;
  readonly #answers = new Map<string, boolean>();

  /** `onStep` gets the memory that each new place takes. */
  constructor(paths: Paths<Place>, onStep: (bytes: number) => void) {
    this.#paths = paths;
    this.#onStep = onStep;
  }

  leadsToEnd(start: Place): boolean {
    const path: { readonly name: string; readonly following: Iterator<Place> }[] = [];
    const visit = (place: Place): boolean => {
      if (this.#paths.isEnd(place)) return true;
      const name = this.#paths.nameOf(place);
      const known = this.#answers.get(name);
      this.#onStep(known === undefined ? name.length + bytesOfPlace : 0);
      if (known === undefined) path.push({ name, following: this.#paths.following(place) });
      return known === true;
    };
    let isFound = visit(start);
    for (let last = path.at(-1); last !== undefined && !isFound; last = path.at(-1)) {
      const next = last.following.next();
      if (next.done === true) {
        this.#remember(last.name, false);
        path.pop();
      } else isFound = visit(next.value);
    }
    for (const { name } of path) this.#remember(name, true);
    return isFound;
  }

  #remember(name: string, answer: boolean): void {
    if (this.#answers.size === mostAnswers) throw new LimitReached('memory');
    this.#answers.set(name, answer);
  }
}

/** A map can't hold more. */
const mostAnswers = 2 ** 24 - 1;
