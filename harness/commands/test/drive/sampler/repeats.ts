/** What is sent again: the share of retries on each link, and the keys that a receiver gets more than once. */
import type { SignalSample, TrafficRecord } from '../../../../../core/evidence/index.ts';
import { proxiesNode, proxySignals } from '../../../../../core/evidence/signals.ts';
import { hasFailed } from '../../../../../core/evidence/storm.ts';
import { Recent } from './recent.ts';

export class RepeatSampler {
  readonly #roleOf: (node: string) => string;
  readonly #failed = new Recent<true>();
  readonly #keys = new Recent<true>();
  #repeatedKeys = 0;

  constructor(roleOf: (node: string) => string) {
    this.#roleOf = roleOf;
  }

  next(ended: readonly TrafficRecord[], time: number): readonly SignalSample[] {
    for (const record of ended) this.#countKeys(record);
    const work = ended.filter(({ purpose = 'work' }) => purpose === 'work');
    const shares = [...Map.groupBy(work, ({ from, to }) => `${this.#roleOf(from)}->${this.#roleOf(to)}`)].map(
      ([link, records]) => {
        const share = records.filter((record) => this.#isRetry(link, record)).length / records.length;
        return { name: proxySignals.retries, labels: { link }, value: Number(share.toPrecision(4)) };
      },
    );
    const keys = this.#keys.isEmpty ? [] : [{ name: proxySignals.repeatedKeys, value: this.#repeatedKeys }];
    return [...shares, ...keys].map((sample) => ({ time, node: proxiesNode, ...sample }));
  }

  /** Equal requests that name no customer and no object, as polls do, can't be told from retries. */
  #isRetry(link: string, record: TrafficRecord): boolean {
    const { name, journeys, idempotencyKey, ids, requestDigest } = record;
    const subject = journeys?.[0] ?? idempotencyKey ?? ids?.[0] ?? requestDigest;
    if (subject === undefined) return false;
    const request = `${link} ${name} ${subject}`;
    const isRetry = this.#failed.take(request) !== undefined;
    if (hasFailed(record)) this.#failed.set(request, true);
    return isRetry;
  }

  #countKeys({ to, name, purpose, forwardedAt, idempotencyKey, messages = [] }: TrafficRecord): void {
    const keys = purpose === 'delivery' ? messages : idempotencyKey === undefined ? [] : [idempotencyKey];
    for (const key of forwardedAt === undefined ? [] : keys.map((one) => `${this.#roleOf(to)} ${name} ${one}`)) {
      if (this.#keys.take(key)) this.#repeatedKeys += 1;
      this.#keys.set(key, true);
    }
  }
}
