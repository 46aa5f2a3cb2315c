/** The lag of each queue: from the last write for a customer to a broker or store, until a worker gets that work. */

import { withoutScripts } from '../../../../../checkers/effects/index.ts';
import type { SignalSample, TrafficRecord } from '../../../../../core/evidence/index.ts';
import { proxiesNode, proxySignals } from '../../../../../core/evidence/signals.ts';
import { isLike } from '../../../../../nemesis/takeover/work.ts';
import type { Run } from '../../../../runs/index.ts';
import { isChange } from '../../../../workloads/index.ts';
import { Recent } from './recent.ts';

export class QueueSampler {
  readonly #roleOf: (node: string) => string;
  readonly #known: Pick<Run['seen'], 'backgroundWork'>;
  /** By store and customer. */
  readonly #writtenAt = new Recent<number>();

  constructor(roleOf: (node: string) => string, known: Pick<Run['seen'], 'backgroundWork'>) {
    this.#roleOf = roleOf;
    this.#known = known;
  }

  /** A queue that has handed out nothing gives no sample. */
  next(ended: readonly TrafficRecord[], time: number): readonly SignalSample[] {
    const lags = new Map<string, number>();
    // A broker may deliver a message before it confirms it.
    for (const record of ended.toSorted((a, b) => this.#timeOf(a) - this.#timeOf(b))) {
      const { to, journeys, returned } = record;
      const name = withoutScripts(record.name ?? '');
      const store = this.#roleOf(to);
      if (!this.#bringsWork(record)) {
        for (const key of isChange(record) || record.published ? (journeys ?? []) : [])
          this.#writtenAt.set(`${store} ${key}`, record.receivedAt);
        continue;
      }
      for (const key of journeys ?? returned ?? []) {
        const at = this.#writtenAt.take(`${store} ${key}`);
        const queue = `${store}/${name.slice(name.indexOf(' ') + 1)}`;
        if (at !== undefined) lags.set(queue, Math.max(lags.get(queue) ?? 0, (record.endedAt - at) / 1e9));
      }
    }
    return [...lags].map(([queue, seconds]) => ({
      ...{ time, node: proxiesNode, name: proxySignals.queueLag },
      ...{ labels: { queue }, value: Number(seconds.toPrecision(4)) },
    }));
  }

  #timeOf(record: TrafficRecord): number {
    return this.#bringsWork(record) ? record.endedAt : record.receivedAt;
  }

  #bringsWork(record: TrafficRecord): boolean {
    if (record.purpose === 'delivery' || record.returned === undefined) return record.purpose === 'delivery';
    const to = this.#roleOf(record.to);
    return (this.#known.backgroundWork?.points ?? []).some(({ job }) =>
      job.requests.some((request) => request.does === 'start' && isLike(request, to, record)),
    );
  }
}
