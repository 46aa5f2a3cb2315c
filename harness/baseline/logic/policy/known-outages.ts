/**
 * A node that is killed is away for as long as it takes to start, which depends on the machine. On a slow one, a caller
 * runs out of retries meanwhile, as it does in a storm. That harm is no news if it is known from such an outage.
 */
const rolesIn = (trial: string, ...patterns: readonly RegExp[]): readonly string[] =>
  patterns.flatMap((pattern) => [...trial.matchAll(pattern)].map(([, role = '']) => role));

const killedIn = (trial: string): readonly string[] =>
  rolesIn(trial, / kill-(?:caller|before) ([^\s>]+)>/g, / kill-(?:callee|broker) [^\s>]+>(\S+)/g);

const cutOffIn = (trial: string): readonly string[] =>
  rolesIn(trial, /: lost-requests [^\s>]+>(\S+)/g, /: retry-storm \w+ (\S+)/g);

/** Does `trial` kill a role that one of `known` makes unreachable for a while? */
export const isOutageOf = (known: readonly string[], trial: string): boolean =>
  killedIn(trial).some((role) => known.flatMap(cutOffIn).includes(role));
