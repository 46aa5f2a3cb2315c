/**
 * Returns only the members that are not `undefined`. An optional member must be absent instead of `undefined`: an `undefined` would
 * overwrite a default when objects are merged, and the member would still exist for `in` and for tests.
 *
 *     return { node, event, ...defined({ wallMs }) };
 */
export function defined<Members extends object>(members: Members): Defined<Members> {
  // Called for every request on every link, where `Object.entries` would take most of the time.
  const kept: Partial<Members> = {};
  for (const name in members) if (members[name] !== undefined) kept[name] = members[name];
  return kept as Defined<Members>;
}

type Optional<Members> = { [Name in keyof Members]-?: undefined extends Members[Name] ? Name : never }[keyof Members];

export type Defined<Members> = Omit<Members, Optional<Members>> & { [Name in Optional<Members>]?: Exclude<Members[Name], undefined> };
