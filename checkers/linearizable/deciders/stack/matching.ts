/**
 * Bipartite matching by augmenting paths: gives *seekers* a partner of their own, from their candidates. A seeker can
 * take the partner of another one, which then looks for a new one, and so on (Berge, "Two theorems in graph theory",
 * 1957). If that fails, no choice of partners has one for each.
 */
import { componentsOf } from '../../../cycles/index.ts';

export const NONE = -1;

export interface Rules {
  allows(seeker: number, partner: number): boolean;
  /** A seeker that needs no partner gives its own away. */
  isSeeking(seeker: number): boolean;
}

export class Matching {
  /** Seeker → its partner, and the other way round. */
  readonly partnerOf: Int32Array;
  readonly seekerOf: Int32Array;
  steps = 0;
  readonly #candidates: Int32Array[];
  /** Partner → the number of the last search that reached it, and the seeker that wants it there. */
  readonly #reachedIn: Int32Array;
  readonly #wantedBy: Int32Array;
  #search = 0;

  /** `candidates`: for each seeker, the likely ones first. */
  constructor(candidates: readonly Int32Array[], partnerCount: number) {
    this.#candidates = [...candidates];
    this.partnerOf = new Int32Array(candidates.length).fill(NONE);
    this.seekerOf = new Int32Array(partnerCount).fill(NONE);
    this.#reachedIn = new Int32Array(partnerCount);
    this.#wantedBy = new Int32Array(partnerCount);
  }

  get candidates(): readonly Int32Array[] {
    return this.#candidates;
  }

  /** Forgets the pairs that are not possible. Returns their number. */
  keepOnly(isPossible: Rules['allows']): number {
    let forgotten = 0;
    for (const [seeker, candidates] of this.#candidates.entries()) {
      const kept = candidates.filter((partner) => isPossible(seeker, partner));
      this.#candidates[seeker] = kept;
      this.steps += candidates.length;
      forgotten += candidates.length - kept.length;
      const partner = this.partnerOf[seeker] as number;
      if (partner === NONE || isPossible(seeker, partner)) continue;
      this.partnerOf[seeker] = NONE;
      this.seekerOf[partner] = NONE;
    }
    return forgotten;
  }

  /**
   * Forgets the pairs that would leave another seeker without a partner, and returns their number. All seekers must
   * have one. A seeker can take the partner of another only if that one can take the next, and so on, back to the first
   * or to a spare partner (Régin, "A filtering algorithm for constraints of difference in CSPs", 1994).
   */
  keepOnlyExchangeable(): number {
    const spare = this.#candidates.length;
    const holderOf = (partner: number): number =>
      this.seekerOf[partner] === NONE ? spare : (this.seekerOf[partner] as number);
    const start = new Int32Array(spare + 2);
    for (const [seeker, { length }] of this.#candidates.entries())
      start[seeker + 1] = (start[seeker] as number) + length;
    start[spare + 1] = (start[spare] as number) + spare;
    const to = new Int32Array(start[spare + 1] as number);
    for (const [seeker, candidates] of this.#candidates.entries()) {
      to.set(candidates.map(holderOf), start[seeker]);
      // Any seeker may leave its partner spare. So a chain that ends at a spare partner is a cycle too.
      to[(start[spare] as number) + seeker] = seeker;
    }
    const cycleOf = componentsOf({ nodes: spare + 1, start, to }).of;
    return this.keepOnly(
      (seeker, partner) =>
        holderOf(partner) === seeker || (cycleOf[seeker] !== -1 && cycleOf[seeker] === cycleOf[holderOf(partner)]),
    );
  }

  /**
   * Gives the seeker a partner that the rules allow. If that is impossible, all keep their partners. Other pairs may go
   * on breaking the rules. That can only make this succeed more often.
   */
  find(first: number, rules: Rules): boolean {
    const { partnerOf, seekerOf } = this;
    const former = partnerOf[first] as number;
    if (former !== NONE && rules.allows(first, former)) return true;
    if (former !== NONE) seekerOf[former] = NONE;
    const search = ++this.#search;
    const seekers = [first];
    for (const seeker of seekers) {
      for (const partner of this.#candidates[seeker] as Int32Array) {
        this.steps++;
        if (this.#reachedIn[partner] === search || !rules.allows(seeker, partner)) continue;
        this.#reachedIn[partner] = search;
        this.#wantedBy[partner] = seeker;
        const holder = seekerOf[partner] as number;
        if (holder === NONE || !rules.isSeeking(holder)) {
          this.#passOn(partner, first);
          return true;
        }
        seekers.push(holder);
      }
    }
    if (former !== NONE) seekerOf[former] = first;
    return false;
  }

  /**
   * Gives the spare partner to the seeker that wants it, that seeker's partner to the one that wants that, and so on
   * until `last` has one.
   */
  #passOn(spare: number, last: number): void {
    const holder = this.seekerOf[spare] as number;
    if (holder !== NONE) this.partnerOf[holder] = NONE;
    for (let partner = spare, seeker = NONE; seeker !== last;) {
      seeker = this.#wantedBy[partner] as number;
      const former = this.partnerOf[seeker] as number;
      this.partnerOf[seeker] = partner;
      this.seekerOf[partner] = seeker;
      partner = former;
    }
  }
}
