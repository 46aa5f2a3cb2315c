/** From all changes of a crowd to the effects of each customer, and the totals of what has no owner. */
import assert from 'node:assert';
import {
  areAlike,
  type Change,
  columnsBetween,
  type Effect,
  type InCrowd,
  isNewRecord,
  isWaiting,
  linesOf,
  listsDoneJobs,
  tablesOf,
} from '../../../../../../checkers/effects/index.ts';
import type { Question } from '../../../../../../core/evidence/exploration.ts';
import type { StandInCall } from '../../../../../../core/evidence/stand-ins.ts';
import { counted } from '../../../../../../core/util/counted.ts';
import { type Masks, rowOf, withNames } from '../../../../../learn/index.ts';
import { findOwners, type Ownership } from './owners.ts';
import { learnReferences, type References } from './references.ts';
import { groupOf, type Sum, storeSum } from './sum.ts';
import { Sums } from './sums.ts';
import type { LoadCustomer, Reference, SingleRun } from './types.ts';
import { type WordedRow, worded } from './words.ts';

export interface ObserverOptions {
  readonly references: readonly Reference[];
  /** The copy of the system on which their runs were made. Absent: this one. */
  readonly origin?: { readonly idPrefix: string; readonly calls: readonly StandInCall[] };
  readonly masks: Masks;
  readonly idPrefix: string;
  calls(): readonly StandInCall[];
}

export interface Observed extends Pick<Ownership, 'words'> {
  /** What holds for all customers and sums. */
  readonly crowd: InCrowd;
  /** As `table.column`: what can't be compared in a crowd, although the baseline has it. */
  readonly leftOut: readonly string[];
  /** Those of them that follow a value in a request which has no id of its customer. */
  readonly unknown: readonly string[];
  readonly questions: readonly Question[];
  /** New rows that lead to no customer, in tables whose rows all do without faults. */
  readonly orphans: readonly Sum[];
  /** By sum. `null`: its changes can't be added up. */
  readonly totals: readonly (number | null)[];
  /** By the key of a customer. */
  readonly owned: ReadonlyMap<string, readonly Change[]>;
  /** What no customer owns, and no sum explains. */
  readonly strays: readonly Change[];
  effectsOf(customer: string): readonly Effect[];
}

/** The changes since the crowd began. With `ownerOf`, times count from the visit of a row's customer. */
export type ChangesOf = (
  ownerOf?: (row: Pick<Change, 'table' | 'key'>) => LoadCustomer | undefined,
) => readonly Change[];

export class Observer {
  readonly sums: Sums;
  /** See `groupOf`: what is summed, or expires. */
  readonly unowned: readonly string[];
  readonly #options: ObserverOptions;
  readonly #links: References;
  /** See `groupOf`. */
  readonly #summed = new Set<string>();
  /** By customer, with all that they were computed from. */
  readonly #effects = new Map<string, { readonly basis: readonly unknown[]; readonly effects: readonly Effect[] }>();

  constructor(options: ObserverOptions) {
    const { references, masks } = options;
    this.#options = options;
    const journeys = references.map(({ runs }) => runs.map((run) => this.#worded(withRealIds(run), options.origin)));
    this.#links = learnReferences(journeys);
    const sightings = Map.groupBy(journeys.flat(2), ({ change }) => rowOf(change));
    // All runs together, as under load. In one alone, a word that all have, such as `content-type`, leads to an owner.
    for (const rows of journeys.map((runs) => runs.flat())) {
      const { owners } = findOwners(rows, this.#links);
      for (const { change } of rows) {
        const isShared = change.is === 'changed' && sightings.get(rowOf(change))?.length !== 1;
        if ((isShared || !owners.has(change)) && masks.compared([change]).length > 0) this.#summed.add(groupOf(change));
      }
    }
    this.sums = new Sums(references, masks, this.#summed);
    const cached = references.flatMap(({ states }) => states.flat()).filter(({ kind }) => kind === 'cache');
    this.unowned = [...new Set([...this.#summed, ...cached.map(groupOf)])];
  }

  observe(changesOf: ChangesOf, all: readonly LoadCustomer[], hasFaults: boolean): Observed {
    const { references, masks } = this.#options;
    const customers = new Map(all.map((one) => [one.key, one]));
    const { owners, words, ambiguous } = findOwners(this.#worded(changesOf()), this.#links);
    const ownerByRow = new Map([...owners].map(([change, key]) => [rowOf(change), key]));
    const ownerOf: Parameters<ChangesOf>[0] = (row) => customers.get(ownerByRow.get(rowOf(row)) ?? '');
    const changes = changesOf(ownerOf).filter(({ kind }) => kind !== 'cache');
    const owned = Map.groupBy(changes, (change) =>
      this.#summed.has(groupOf(change)) ? '' : (ownerOf(change)?.key ?? ''),
    );
    const effects = new Map(all.map((one) => [one.key, this.#effectsOf(one, owned.get(one.key) ?? [])]));

    const strays = this.#straysAmong(owned.get('') ?? []);
    const isOfEarlier = (change: Change): boolean =>
      change.is === 'added' && ownerByRow.has(rowOf(change)) && ownerOf(change) === undefined;
    const orphans = new Map(strays.flatMap((row) => (hasFaults && !isOfEarlier(row) ? this.#asOrphan(row) : [])));
    const asked = strays.filter((row) => !orphans.has(row));
    const unknown = references.flatMap((reference) => unknownEchoesIn(reference, all));
    const usual = references.flatMap(({ states }) => states.flat());
    const names = usual.flatMap(({ table, cells }) => [
      table,
      ...[...cells.keys()].map((column) => `${table}.${column}`),
    ]);
    return {
      owned,
      strays,
      words,
      effectsOf: (key) => effects.get(key) ?? assert.fail(`${key} is a customer`),
      totals: this.sums.totalsIn(changes),
      orphans: [...new Map([...orphans.values()].map((one) => [one.usual, one])).values()],
      leftOut: [...new Set([...unknown, ...names.filter(masks.isIgnored), ...tablesOf(usual).filter(listsDoneJobs)])],
      crowd: {
        uncertain: [...ambiguous],
        growing: tablesOf(strays.filter(isOfEarlier)),
        ownerless: tablesOf(strays),
        mayHaveJob: strays.some(isWaiting),
      },
      unknown,
      questions: [...Map.groupBy(asked, ({ table }) => table)].map(
        ([name, rows]): Question => ({
          name,
          text: `${name} has ${counted`${rows.length} change[s]`} that no customer explains, such as ${linesOf(masks.effectsOf(rows.slice(0, 1)))[0]}`,
        }),
      ),
    };
  }

  /** Most customers have long been served, and nothing of theirs changes from one look to the next. */
  #effectsOf({ key, ids, journey, sent }: LoadCustomer, changes: readonly Change[]): readonly Effect[] {
    const { masks } = this.#options;
    const basis = [masks.leftOutCount, JSON.stringify([...ids, ...sent]), ...changes];
    const known = this.#effects.get(key);
    if (known?.basis.length === basis.length && known.basis.every((one, at) => one === basis[at])) return known.effects;
    const effects = masks.effectsOf(withNames(changes, ids).map((change) => ({ ...change, by: { journey, sent } })));
    this.#effects.set(key, { basis, effects });
    return effects;
  }

  /**
   * If an order refers only to the row of its retry, the first row has no owner. As a question, that would lead to
   * `ignore` for the whole table.
   */
  #asOrphan(row: Change): readonly [] | readonly [readonly [Change, Sum]] {
    const { references, masks, idPrefix } = this.#options;
    const [effect] = masks.effectsOf([row]);
    const journey = references.find(({ states }) => states.at(-1)?.some((usual) => areAlike(usual, row)));
    if (effect === undefined || journey === undefined || !isNewRecord(effect) || this.#summed.has(groupOf(row)))
      return [];
    const cells = [...effect.cells].map(([column, value]) => [column, value.includes(idPrefix) ? '*' : value] as const);
    return [[row, storeSum(journey.name, { ...effect, cells: new Map(cells) }, undefined)]];
  }

  #worded(changes: readonly Change[], origin?: ObserverOptions['origin']): readonly WordedRow[] {
    const { idPrefix, calls } = origin ?? { idPrefix: this.#options.idPrefix, calls: this.#options.calls() };
    return worded(changes, idPrefix, new Map(calls.map((call) => [call.id, call])));
  }

  /** Those that are compared, and are in no sum or look like nothing that a customer leaves. */
  #straysAmong(unowned: readonly Change[]): readonly Change[] {
    const { references, masks, idPrefix } = this.#options;
    const usual = Map.groupBy(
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

/** As `table.column`: those that follow a sent value which is not known. */
function unknownEchoesIn({ name, states, runs }: Reference, customers: readonly LoadCustomer[]): readonly string[] {
  const served = customers.filter(({ journey, outcome }) => journey === name && outcome === 'served');
  const names = [...(runs[0]?.changes[0]?.by?.sent.keys() ?? [])].filter((one) => !runs[0]?.ids.has(one));
  const unknown = names.filter((one) => served.some(({ sent }) => !sent.has(one))).map((one) => `$${one}`);
  const follows = (value: string): boolean => value.match(/\$\w+/g)?.some((one) => unknown.includes(one)) === true;
  return [
    ...new Set(
      states
        .flat()
        .flatMap(({ table, cells }) =>
          [...cells].flatMap(([column, value]) => (follows(value) ? `${table}.${column}` : [])),
        ),
    ),
  ];
}
