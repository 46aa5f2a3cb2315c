/**
 * The properties that have a value. For objects in which an optional property must be absent and not `undefined`: an
 * `undefined` would replace a default that the object is spread over, and tests and `in` would see it.
 *
 *     return { node, event, ...defined({ wallMs }) };
 */
export function defined<Properties extends object>(properties: Properties): Defined<Properties> {
  return Object.fromEntries(
    Object.entries(properties).filter(([, value]) => value !== undefined),
  ) as Defined<Properties>;
}

type Optional<Properties> = {
  [Name in keyof Properties]-?: undefined extends Properties[Name] ? Name : never;
}[keyof Properties];

export type Defined<Properties> = Omit<Properties, Optional<Properties>> & {
  [Name in Optional<Properties>]?: Exclude<Properties[Name], undefined>;
};
