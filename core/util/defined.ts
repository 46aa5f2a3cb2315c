/**
 * Returns only the properties that are not `undefined`. An optional property must be absent instead of `undefined`: an
 * `undefined` would overwrite a default when objects are merged, and the property would still exist for `in` and for
 * tests.
 *
 *     return { node, event, ...defined({ wallMs }) };
 */
export function defined<Properties extends object>(properties: Properties): Defined<Properties> {
  // Called for every request on every link, where `Object.entries` would take most of the time.
  const kept: Partial<Properties> = {};
  for (const name in properties) if (properties[name] !== undefined) kept[name] = properties[name];
  return kept as Defined<Properties>;
}

type Optional<Properties> = {
  [Name in keyof Properties]-?: undefined extends Properties[Name] ? Name : never;
}[keyof Properties];

export type Defined<Properties> = Omit<Properties, Optional<Properties>> & {
  [Name in Optional<Properties>]?: Exclude<Properties[Name], undefined>;
};
