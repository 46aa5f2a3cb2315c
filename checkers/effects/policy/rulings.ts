/** What people have ruled in the accept file, as the judge asks it, and the entry that would accept an ending. */
import { stringify } from 'yaml';
import { type Ending, endingKinds, type Policy } from '../../../core/evidence/exploration.ts';
import type { Form, GivenRoles } from '../model/index.ts';

export type Ruled = Pick<Ending, 'journey' | 'told' | 'kind' | 'with' | 'without' | 'brief' | 'isOfRace' | 'seen'> & {
  readonly unmasked?: readonly string[] | undefined;
};

export interface Rulings {
  /** Takes a store, a table, or `table.column`. */
  isIgnored(name: string): boolean;
  /** Is all that this key of an earlier file has ignored still ignored? */
  stillIgnores(key: string): boolean;
  /** The reason why this policy holds for a table or `table.column`. `undefined`: it doesn't. */
  policyOn(policy: Policy, name: string): string | undefined;
  readonly hasPolicies: boolean;
  /** Does an entry under `accept` or `reject` speak of this table, or of this `table.column`? */
  isNamed(name: string): boolean;
  /** What `roles` says of the table of this row. */
  rolesOf(row: Form): GivenRoles | undefined;
  /** Is this role a provider, whose writes are outside effects? */
  isOutside(role: string): boolean;
  /** Does the file speak of the requests of this server of S3 as calls, and not of its objects? */
  namesCallsOf(server: string): boolean;
  /** Takes the id of an excuse. */
  isOverruled(excuse: string): boolean;
  /**
   * `leftOut`: the tables that the readers of stores have left out on purpose. An entry for the `suite` holds for each
   * of its tests.
   */
  rulingOn(ending: Ruled, leftOut?: readonly string[], suite?: string): Ending['ruling'];
  /** The keys under `ignore`. */
  readonly ignored: readonly string[];
  /** The tables and columns that entries under `reject` speak of. */
  readonly rejected: readonly string[];
  /** A service must not end by itself, whatever its restart policy is. */
  readonly forbidsCrashes: boolean;
  /** A notice for each entry that nothing has matched. */
  unused(): readonly string[];
}

/** What an entry must name, since no row shows it. One that accepts missing rows must not accept a death unseen. */
export function hiddenKindOf({ kind, seen = {} }: Pick<Ruled, 'kind' | 'seen'>): Ruled['kind'] | undefined {
  const { died = [] } = seen as { readonly died?: readonly string[] };
  return endingKinds[kind].needsName ? kind : died.length > 0 && kind !== 'doubled' ? 'died' : undefined;
}

export function entryFor(ending: Ruled, because: string): object {
  const listed = (lines: readonly string[]): string[] | undefined => (lines.length === 0 ? undefined : [...lines]);
  const { journey, told } = ending;
  // With no rows and no kind, the entry would also accept that two customers get the same number.
  const isBare = ending.isOfRace && ending.kind === 'review' && ending.with.length + ending.without.length === 0;
  return {
    journey,
    told,
    kind: isBare ? 'review' : hiddenKindOf(ending),
    without: listed((ending.brief ?? ending).without),
    with: listed((ending.brief ?? ending).with),
    because,
  };
}

export const acceptanceOf = (ending: Ruled): string =>
  stringify({ accept: [entryFor(ending, 'say why this is right')] }, { lineWidth: 0 }).trimEnd();
