/** The subscriptions of a connection. They tell whether a response to a request can arrive on it. */
interface Subscription {
  readonly subject: string;
  received: number;
  /** The server ends it after so many messages. */
  limit: number;
}

const hasWildcard = /(?:^|\.)[*>](?:\.|$)/;

function matches(pattern: readonly string[], tokens: readonly string[]): boolean {
  const fits = pattern.at(-1) === '>' ? tokens.length >= pattern.length : tokens.length === pattern.length;
  return fits && pattern.every((token, at) => token === tokens[at] || token === '*' || token === '>');
}

export class Subscriptions {
  readonly #bySid = new Map<string, Subscription>();
  /** How many subscriptions each subject without wildcards has. */
  readonly #literals = new Map<string, number>();
  /** The tokens of the others, by sid. */
  readonly #patterns = new Map<string, readonly string[]>();
  /** The sid of the pattern that matched last: most clients have one for all responses. */
  #likely = '';

  get size(): number {
    return this.#bySid.size;
  }

  add(sid: string, subject: string): void {
    if (this.#bySid.has(sid)) return;
    this.#bySid.set(sid, { subject, received: 0, limit: Number.POSITIVE_INFINITY });
    if (hasWildcard.test(subject)) this.#patterns.set(sid, subject.split('.'));
    else this.#literals.set(subject, (this.#literals.get(subject) ?? 0) + 1);
  }

  /** Returns its subject if it has ended. */
  limit(sid: string, limit: number): string | undefined {
    const subscription = this.#bySid.get(sid);
    if (subscription === undefined) return undefined;
    subscription.limit = limit;
    return this.#endIfSpent(sid, subscription) ? subscription.subject : undefined;
  }

  received(sid: string): void {
    const subscription = this.#bySid.get(sid);
    if (subscription === undefined) return;
    subscription.received += 1;
    this.#endIfSpent(sid, subscription);
  }

  covers(subject: string): boolean {
    if (this.#literals.has(subject)) return true;
    const tokens = subject.split('.');
    if (matches(this.#patterns.get(this.#likely) ?? [], tokens)) return true;
    for (const [sid, pattern] of this.#patterns) {
      if (!matches(pattern, tokens)) continue;
      this.#likely = sid;
      return true;
    }
    return false;
  }

  #endIfSpent(sid: string, { subject, received, limit }: Subscription): boolean {
    if (received < limit) return false;
    this.#bySid.delete(sid);
    if (this.#patterns.delete(sid)) return true;
    const left = (this.#literals.get(subject) ?? 1) - 1;
    if (left === 0) this.#literals.delete(subject);
    else this.#literals.set(subject, left);
    return true;
  }
}
