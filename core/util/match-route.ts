/** The values of the pattern's `:parameters`; `undefined` if the path doesn't match. `*` matches all that is left. */
export function matchRoute(
  pattern: readonly string[],
  segments: readonly string[],
): Readonly<Record<string, string>> | undefined {
  const params: Record<string, string> = {};
  for (const [at, wanted] of pattern.entries()) {
    const segment = segments[at];
    if (segment === undefined) return undefined;
    if (wanted === '*') return params;
    if (wanted.startsWith(':') && segment !== '') params[wanted.slice(1)] = segment;
    else if (wanted !== segment) return undefined;
  }
  return pattern.length === segments.length ? params : undefined;
}
