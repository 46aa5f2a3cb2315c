/** Takes out of a comparison what the policies of the accept file allow: lost effects, and repeated ones. */
import type { Policy } from '../../../core/evidence/exploration.ts';
import { columnsBetween, type Effect, isAmong, isMasked, isNewRecord, pairsOf } from '../model/index.ts';
import type { Rulings } from '../policy/index.ts';
import { areCopies } from './doubles.ts';
import { formsOn, isOnTheWayTo, type Path } from './path.ts';

type Rows = Readonly<Record<'missing' | 'extra', readonly Effect[]>>;

export class Tolerance {
  /** The user's reasons for the policies that have taken something out. */
  readonly reasons = new Set<string>();
  readonly #rulings: Pick<Rulings, 'policyOn'>;

  constructor(rulings: Pick<Rulings, 'policyOn'>) {
    this.#rulings = rulings;
  }

  /** `state`: the allowed one that they are compared with. */
  without({ missing, extra }: Rows, state: readonly Effect[], path: Path): Rows {
    const passing = formsOn(path);
    const pairs = pairsOf(missing, extra);
    const tolerated = missing.flatMap((usual, at) => {
      const found = extra[pairs.get(at) ?? -1];
      // A value that no fault-free run ever has is a wrong effect, and no lost one.
      const isBehind = found === undefined || isAmong(found, passing);
      return isBehind && this.#mayBeLost(usual, found) ? [usual, found] : [];
    });
    const isRepeat = (one: Effect): boolean =>
      isNewRecord(one) &&
      (state.some((usual) => areCopies(one, usual, [state])) || isOnTheWayTo(state, one, path)) &&
      this.#allows('at-least-once', [one.table]);
    return {
      missing: missing.filter((one) => !tolerated.includes(one)),
      extra: extra.filter((one) => !tolerated.includes(one) && !isRepeat(one)),
    };
  }

  #mayBeLost(usual: Effect, found: Effect | undefined): boolean {
    if (this.#allows('best-effort', [usual.table])) return true;
    if (found === undefined && usual.is !== 'changed') return false;
    const columns = found === undefined ? [...usual.cells.keys()] : columnsBetween(usual, found);
    // The write that sets a column often sets `updated_at` too.
    const telling = columns.filter((column) => !isMasked(usual, column));
    const names = (some: readonly string[]): readonly string[] => some.map((column) => `${usual.table}.${column}`);
    return telling.length > 0
      ? this.#allows('best-effort', names(telling))
      : names(columns).some((name) => this.#allows('best-effort', [name]));
  }

  #allows(policy: Policy, names: readonly string[]): boolean {
    const reasons = names.flatMap((name) => this.#rulings.policyOn(policy, name) ?? []);
    if (reasons.length < names.length) return false;
    for (const reason of reasons) this.reasons.add(reason);
    return true;
  }
}
