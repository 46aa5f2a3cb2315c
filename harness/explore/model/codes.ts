/**
 * The proxies take a segment of a path for an id if it has a digit. But a short random code, such as the `XPFEP` of an
 * order, has none at times, and its request would have another name in each run. So a segment that could be such a
 * code counts as an id too, unless the warm-up had the same, as in `/states/PENDING`.
 */

const path = /^[A-Z]+ \/\S*$/;

/** With three capitals or more, and not words as in `addPaymentToOrder`. */
const code = /(?<=\/)(?![a-z]*(?:[A-Z][a-z]+)+(?:\/|$))(?=(?:[a-z_-]*[A-Z]){3})[A-Za-z_-]{4,}(?=\/|$)/g;

export const withoutCodes = (name: string): string => (path.test(name) ? name.replace(code, ':id') : name);

export class RequestNames {
  /** Then all names are kept as they are, and remembered. */
  isWarmingUp = false;
  readonly #known = new Set<string>();

  readonly steady = (name: string): string => {
    if (this.isWarmingUp) this.#known.add(name);
    return this.#known.has(name) ? name : withoutCodes(name);
  };
}
