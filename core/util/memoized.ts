/** Names may have ids in them, so there is no end to them. */
const keptMax = 20_000;

/** For a pure function of a name that is asked about each cell of thousands of rows. */
export function memoized<Result>(compute: (name: string) => Result): (name: string) => Result {
  const results = new Map<string, Result>();
  return (name) => {
    if (results.size > keptMax) results.clear();
    if (!results.has(name)) results.set(name, compute(name));
    return results.get(name) as Result;
  };
}
