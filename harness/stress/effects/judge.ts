/** From all changes of a load to its findings. */

import type { EffectsEvidence } from '../../../core/evidence/effects.ts';
import type { StandInCall } from '../../../core/evidence/stand-ins.ts';
import { counted } from '../../../core/util/counted.ts';
import { groupBy } from '../../../core/util/group-by.ts';
import {
  type Change,
  columnsBetween,
  type Effect,
  linesOf,
  type Masks,
  minus,
  type Observation,
  Oracle,
  type Rulings,
  rowOf,
  tablesOf,
} from '../../baseline/index.ts';
import { type Assessed, CustomerJudge, effectFindingOf } from './customer.ts';
import { withExcuses } from './excuses.ts';
import { findOwners } from './owners.ts';
import { learnReferences, type References } from './references.ts';
import { type Deviation, Sums } from './sums.ts';
import { groupOf, type LoadCustomer, type Reference, type SingleRun } from './types.ts';
import { type WordedRow, worded } from './words.ts';

export interface JudgeOptions {
  readonly references: readonly Reference[];
  readonly masks: Masks;
  readonly rulings: Rulings;
  readonly idPrefix: string;
  calls(): readonly StandInCall[];
}

export interface Judged extends Pick<EffectsEvidence, 'findings' | 'doubts' | 'compared' | 'summed'> {
  /** By the key of a customer. */
  readonly owned: ReadonlyMap<string, readonly Change[]>;
  readonly strays: readonly Change[];
}

/** The changes since the load began. With `ownerOf`, times count from the visit of a row's customer. */
export type ChangesOf = (
  ownerOf?: (row: Pick<Change, 'table' | 'key'>) => LoadCustomer | undefined,
) => readonly Change[];

export class EffectsJudge {
  readonly #options: JudgeOptions;
  readonly #links: References;
  /** See `groupOf`. */
  readonly #summed = new Set<string>();
  readonly #sums: Sums;
  readonly #references: ReadonlyMap<string, Reference>;
  readonly #oracle: Oracle;

  constructor(options: JudgeOptions) {
    const { references, masks, rulings } = options;
    this.#options = options;
    const journeys = references.map(({ runs }) => runs.map((run) => this.#worded(withRealIds(run))));
    this.#links = learnReferences(journeys);
    const sightings = groupBy(journeys.flat(2), ({ change }) => rowOf(change));
    // All runs together, as under load. In one alone, a word that all have, such as `content-type`, leads to an owner.
    for (const rows of journeys.map((runs) => runs.flat())) {
      const { owners } = findOwners(rows, this.#links);
      for (const { change } of rows) {
        const isShared = change.is === 'changed' && sightings.get(rowOf(change))?.length !== 1;
        if ((isShared || !owners.has(change)) && masks.compared([change]).length > 0) this.#summed.add(groupOf(change));
      }
    }
    this.#sums = new Sums(references, masks, this.#summed);
    this.#references = new Map(references.map((one) => [one.name, one]));
    this.#oracle = new Oracle(this.#references, rulings);
  }

  judge(changesOf: ChangesOf, all: readonly LoadCustomer[], circumstances: Partial<Observation> = {}): Judged {
    const { references, masks, rulings } = this.#options;
    const customers = new Map(all.map((one) => [one.key, one]));
    const { owners, words, ambiguous } = findOwners(this.#worded(changesOf()), this.#links);
    const ownerByRow = new Map([...owners].map(([change, key]) => [rowOf(change), key]));
    const ownerOf: Parameters<ChangesOf>[0] = (row) => customers.get(ownerByRow.get(rowOf(row)) ?? '');
    const changes = changesOf(ownerOf).filter(({ kind }) => kind !== 'cache');
    const owned = groupBy(changes, (change) => (this.#summed.has(groupOf(change)) ? '' : (ownerOf(change)?.key ?? '')));

    const single = new CustomerJudge({
      references,
      masks,
      rulings,
      summed: this.#summed,
      circumstances,
      customers: all,
    });
    const assessed = all.map((customer) => single.assess(customer, owned.get(customer.key) ?? []));
    const { deviations, unjudged } = this.#sums.compare(changes, assessed);
    const ofSums = deviations.map((deviation) => this.#assessSum(deviation, circumstances));
    const strays = this.#straysAmong(owned.get('') ?? []);
    const findings = [
      ...assessed.flatMap(({ finding, customer: { key } }) =>
        finding ? { ...finding, words: [...(words.get(key) ?? [])] } : [],
      ),
      ...ofSums.flatMap(({ finding }) => finding ?? []),
    ];
    const isOfEarlier = (change: Change): boolean =>
      change.is === 'added' && ownerByRow.has(rowOf(change)) && ownerOf(change) === undefined;
    const suspects = new Set([...assessed, ...ofSums].flatMap((one) => one.suspects));
    const usual = references.flatMap(({ states }) => states.at(-1) ?? []).filter(({ kind }) => kind !== 'cache');
    return {
      owned,
      strays,
      findings: withExcuses(findings, {
        customers,
        strays,
        ambiguous,
        growing: new Set(tablesOf(strays.filter(isOfEarlier))),
      }),
      compared: tablesOf(usual.filter((one) => !this.#summed.has(groupOf(one)))),
      summed: tablesOf(usual.filter((one) => this.#summed.has(groupOf(one)))),
      doubts: [
        ...[...groupBy(strays, ({ table }) => table)].map(
          ([table, rows]) =>
            `${table} has ${counted`${rows.length} change[s]`} that no customer explains, such as ${linesOf(masks.effectsOf(rows.slice(0, 1)))[0]}`,
        ),
        ...(suspects.size > 0 ? [`what differs in ${[...suspects].join(', ')} may be only bookkeeping`] : []),
        ...unjudged.map((name) => `customers share ${name}, and their changes can't be added up`),
        ...single.unjudged.map((name) => `${name} follows a value in a request that has no id of its customer`),
      ],
    };
  }

  #worded(changes: readonly Change[]): readonly WordedRow[] {
    const { idPrefix, calls } = this.#options;
    return worded(changes, idPrefix, new Map(calls().map((call) => [call.id, call])));
  }

  /** The oracle is asked as if one customer had caused it, so that its excuses and the accept file apply. */
  #assessSum(
    { journey, usual, instead, summary, isCertain }: Deviation,
    circumstances: Partial<Observation>,
  ): Pick<Assessed, 'finding' | 'suspects'> {
    const { steps, states, facts } = this.#references.get(journey) as Reference;
    const effects = [...minus(states.at(-1) ?? [], [usual]), ...instead];
    const { finding, suspects } = this.#oracle.assess({ ...facts, ...circumstances, journey, steps, effects });
    // No difference may vanish without a word.
    if (finding === undefined && suspects.length === 0)
      return { suspects, finding: { kind: 'review', summary, table: usual.table } };
    const found = effectFindingOf(
      finding,
      isCertain ? undefined : "that may be the unfinished work of customers who weren't served",
    );
    return { suspects, finding: found && { ...found, summary } };
  }

  /** Those that are compared, and are in no sum or look like nothing that a customer leaves. */
  #straysAmong(unowned: readonly Change[]): readonly Change[] {
    const { references, masks, idPrefix } = this.#options;
    const usual = groupBy(
      references.flatMap(({ states }) => states.flat()),
      groupOf,
    );
    const isLike = (effect: Effect, form: Effect): boolean =>
      columnsBetween(effect, form).every((column) => {
        const [value, expected] = [effect.cells.get(column), form.cells.get(column)];
        if (effect.is === 'changed') return expected !== undefined;
        return (
          value !== undefined &&
          expected !== undefined &&
          (value.includes('*') || value.includes(idPrefix) || expected.includes('$'))
        );
      });
    return unowned.filter((change) => {
      const forms = this.#summed.has(groupOf(change)) ? (usual.get(groupOf(change)) ?? []) : [];
      const merged =
        change.is === 'changed' && forms.length > 0
          ? [{ ...change, cells: new Map(forms.flatMap(({ cells }) => [...cells])) }]
          : forms;
      return masks.effectsOf([change]).some((effect) => !merged.some((form) => isLike(effect, form)));
    });
  }
}

/** The baseline has `$id` in their place. */
function withRealIds({ changes, ids }: SingleRun): readonly Change[] {
  const real = (text: string): string => [...ids].reduce((now, [name, id]) => now.replaceAll(`$${name}`, id), text);
  return changes.map((change) => ({
    ...change,
    cells: new Map([...change.cells].map(([column, value]) => [real(column), real(value)])),
  }));
}
