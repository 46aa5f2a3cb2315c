/** The requests that an idle system repeats, and that find nothing. Quiet needs each to come round once more. */
import { isStatement, type TrafficRecord } from '../../../../core/evidence/traffic.ts';

/**
 * `opaque`: only those whose table or key is unknown. `fed`: also those whose table or key the traffic has touched
 * since they last came.
 */
export type WhichPollers = 'all' | 'fed' | 'opaque';

interface Poller {
  /** Nanoseconds. */
  readonly periodNs: number;
  lastAt: number;
  fedAt: number;
  /** It was waited for in vain, and has not come since. Some poll only until the work of their start is done. */
  hasStopped: boolean;
  /** Absent: anything may give it work. */
  readonly source: { readonly store: string; readonly object: string } | undefined;
}

const slowNs = 1e9;

export class Pollers {
  readonly #roleOf: (node: string) => string;
  readonly all = new Map<string, Poller>();

  constructor(roleOf: (node: string) => string) {
    this.#roleOf = roleOf;
  }

  get isEmpty(): boolean {
    return this.all.size === 0;
  }

  /** `key`: see `Background.keyOf`. */
  add(key: string, last: TrafficRecord, periodNs: number): void {
    // A script or a function may read anything.
    const [, object] = /^(?!EVAL|FCALL|CALL)\w+ (\S+)$/.exec(last.name ?? '') ?? [];
    const isKnown = object !== undefined && last.effect !== 'unknown' && isStatement(last);
    const source = isKnown ? { store: this.#roleOf(last.to), object } : undefined;
    this.all.set(key, { periodNs, lastAt: last.receivedAt, fedAt: 0, hasStopped: false, source });
  }

  /** Its times were those of another start. */
  beginAnew(): void {
    for (const poller of this.all.values()) Object.assign(poller, { lastAt: 0, fedAt: 0 });
  }

  forgetSlowOnes(): void {
    for (const [key, { periodNs }] of this.all) if (periodNs > slowNs) this.all.delete(key);
  }

  /** The idle system has such a request too. */
  markRound(key: string, { receivedAt }: TrafficRecord): void {
    const poller = this.all.get(key);
    if (poller !== undefined) Object.assign(poller, { lastAt: receivedAt, hasStopped: false });
  }

  /** Any other request, and so also a poll that has found work. */
  markFed({ to, name, effect, endedAt }: TrafficRecord): void {
    const mayTouch = (object: string): boolean => effect === 'unknown' || (name?.includes(object) ?? true);
    for (const poller of this.all.values())
      if (poller.source?.store === this.#roleOf(to) && mayTouch(poller.source.object)) poller.fedAt = endedAt;
  }

  /** Has one not come round empty since the last work? One that is long overdue has stopped. */
  awaitsOne(which: WhichPollers, workAt: number, now: number): boolean {
    const due = [...this.all.values()].filter(
      ({ lastAt, fedAt, hasStopped, source }) =>
        !hasStopped && lastAt < (source ? { all: workAt, fed: fedAt, opaque: 0 }[which] : workAt),
    );
    for (const poller of due) poller.hasStopped = now - workAt >= 3 * poller.periodNs + 1e9;
    return due.some(({ hasStopped }) => !hasStopped);
  }
}
