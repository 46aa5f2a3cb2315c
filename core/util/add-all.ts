type Collection = Set<unknown> | Map<unknown, unknown>;
export type Collections<Name extends string> = Readonly<Record<Name, Collection>>;

function add(into: Collection, from: Collection): void {
  for (const [key, value] of from.entries())
    if (into instanceof Map) into.set(key, value);
    else into.add(value);
}

/** Adds to each set or map what the one of the same name has. Returns the function that puts them back as they were. */
export function addAll<Name extends string>(into: Collections<Name>, from: Collections<Name>): () => void {
  const names = Object.keys(into) as Name[];
  const before = structuredClone(into);
  for (const name of names) add(into[name], from[name]);
  return () => {
    for (const name of names) {
      into[name].clear();
      add(into[name], before[name]);
    }
  };
}
