/** What one read shows to customers without faults, in each state of their journey. */

import { type FieldDifference, type ReadBack, statusField, wordOf } from '../../../checkers/effects/index.ts';
import { Secrets } from '../../../core/secrets/index.ts';
import type { Reading } from './fields.ts';

type Fields = ReadonlyMap<string, readonly string[]>;

const differencesMax = 30;
const lengthMax = 60;

/** A secret is known by the name of its field. A difference is stored and printed with the two apart. */
const byName = new Secrets();

function textOf(field: string, values: readonly string[] | undefined): string | null {
  if (values === undefined) return null;
  const name = field.replace(/(?:\.\*)+$/, '');
  return wordOf(values.map((value) => byName.shown({ [name]: value })[name]).join(','), lengthMax);
}

export class UsualRead {
  readonly name: string;
  /** By the number of steps that led to the state. */
  readonly samples = new Map<number, Reading[]>();
  /** The keys that several customers have seen. */
  #sharedKeys: ReadonlySet<string> = new Set();
  /** The objects that have other keys too, which are ids. */
  readonly #keyedByIds = new Set<string>();
  /** `values`: it still counts how many there are. */
  readonly #masks = new Map<string, 'values' | 'all'>();
  readonly #unsteady = new Set<string>();

  constructor(name: string) {
    this.name = name;
  }

  /** The status is not the same for all customers in one state. */
  get hasVaryingStatus(): boolean {
    return [...this.samples.values()].some((same) => new Set(same.map(({ status }) => status)).size > 1);
  }

  /** The fields that are masked, although they are no ids, which differ for each customer. */
  get unsteadyFields(): readonly string[] {
    return [...this.#unsteady];
  }

  /** What differs between the customers in one state is masked in all states. */
  add(state: number, reading: Reading): void {
    this.samples.set(state, [...(this.samples.get(state) ?? []), reading]);
    this.#learnKeys();
    this.#masks.clear();
    this.#unsteady.clear();
    for (const same of this.samples.values()) this.#learnMasks(same.map((one) => this.#fieldsOf(one)));
  }

  /** `states`: how many the journey has. */
  compare(reading: Reading, states: number): ReadBack {
    const seen = this.#masked(reading);
    const unlike = Array.from({ length: states }, (_, state): readonly FieldDifference[] | null => {
      const [usual, second] = this.samples.get(state) ?? [];
      if (usual === undefined || second === undefined) return null;
      if (usual.status !== reading.status)
        return [{ field: statusField, seen: String(reading.status || 'no_response'), usual: String(usual.status) }];
      return differencesOf(seen, this.#masked(usual));
    });
    return { name: this.name, status: reading.status, unlike };
  }

  #learnKeys(): void {
    // One reading may stand for several states.
    const all = [...new Set([...this.samples.values()].flat())];
    const keys = all.flatMap(({ leaves }) => [...new Set(leaves.flatMap(({ path }) => path))]);
    this.#sharedKeys = new Set(
      [...Map.groupBy(keys, (key) => key)].flatMap(([key, { length }]) => (length > 1 ? key : [])),
    );
    this.#keyedByIds.clear();
    for (const { path } of all.flatMap(({ leaves }) => leaves)) {
      let parent = '';
      for (const key of path) {
        if (!this.#sharedKeys.has(key)) this.#keyedByIds.add(parent);
        parent = this.#childOf(parent, key);
      }
    }
  }

  #childOf(parent: string, key: string): string {
    const isId = this.#keyedByIds.has(parent) && !this.#sharedKeys.has(key);
    return `${parent}${parent && '.'}${isId ? '*' : wordOf(key.replaceAll('=', '_'), lengthMax)}`;
  }

  #fieldsOf({ leaves }: Reading): Fields {
    const byField = Map.groupBy(leaves, ({ path }) => path.reduce((parent, key) => this.#childOf(parent, key), ''));
    return new Map([...byField].map(([field, same]) => [field, same.map(({ value }) => value).sort()]));
  }

  #learnMasks(samples: readonly Fields[]): void {
    for (const field of new Set(samples.flatMap((fields) => [...fields.keys()]))) {
      const values = samples.map((fields) => fields.get(field) ?? []);
      const variants = new Set(values.map((one) => one.join('\n'))).size;
      if (variants === 1) continue;
      const variesInCount = new Set(values.map(({ length }) => length)).size > 1;
      this.#masks.set(field, variesInCount ? 'all' : (this.#masks.get(field) ?? 'values'));
      if (variesInCount || variants < samples.length) this.#unsteady.add(field);
    }
  }

  #masked(reading: Reading): Fields {
    const kept = [...this.#fieldsOf(reading)].filter(([field]) => this.#masks.get(field) !== 'all');
    return new Map(kept.map(([field, values]) => [field, this.#masks.has(field) ? values.map(() => '*') : values]));
  }
}

function differencesOf(seen: Fields, usual: Fields): readonly FieldDifference[] {
  return [...new Set([...seen.keys(), ...usual.keys()])]
    .sort()
    .filter((field) => seen.get(field)?.join() !== usual.get(field)?.join())
    .map((field) => ({ field, seen: textOf(field, seen.get(field)), usual: textOf(field, usual.get(field)) }))
    .sort((a, b) => weightOf(b) - weightOf(a) || depthOf(b) - depthOf(a))
    .slice(0, differencesMax);
}

/** Content lies deeper than its envelope. */
const depthOf = ({ field }: FieldDifference): number => field.split('.').length;

/** Two values say more than one, and a masked value says least. */
const weightOf = ({ seen, usual }: FieldDifference): number =>
  [seen, usual].filter((value) => value !== null && !/^[*,]*$/.test(value)).length;
