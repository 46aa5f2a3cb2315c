/**
 * What each node has written last. A heartbeat or a reaper may come only once a minute, long before a pause, and the
 * reaper may run in another role than the workers.
 */
import type { FaultPlane } from '../../../core/contracts/links.ts';
import { isStatement, type TrafficRecord } from '../../../core/evidence/traffic.ts';
import { maxOf } from '../../../core/util/extremes.ts';
import { msOf } from '../../../core/util/nanoseconds.ts';

export interface Write {
  readonly record: TrafficRecord;
  /** The statement, and the first bytes of the request with its values. */
  readonly text: string;
}

interface Series {
  last: Write;
  lastWithEffect: Write | undefined;
  longestGapNs: number;
}

const searchedBytes = 8192;

export class NodeWrites {
  /** By node and statement. */
  readonly #series = new Map<string, Series>();
  readonly #isWorker: (node: string) => boolean;
  readonly stop: () => void;

  constructor(plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>, isWorker: (node: string) => boolean) {
    this.#isWorker = isWorker;
    // By the time of their arrival.
    const texts = new Map<number, string>();
    const stops = [
      plane.addRule({
        id: 'node-writes',
        read({ edge, mayWrite, receivedAt }, bytes) {
          if (mayWrite && isWorker(edge.from)) texts.set(receivedAt, bytes.toString('latin1', 0, searchedBytes));
        },
        decide: () => undefined,
      }),
      plane.onTraffic((record) => {
        const text = `${record.path} ${texts.get(record.receivedAt) ?? ''}`;
        texts.delete(record.receivedAt);
        if (isStatement(record) && record.purpose !== 'setup') this.#add({ record, text });
      }),
    ];
    this.stop = () => {
      for (const stop of stops) stop();
    };
  }

  #add(write: Write): void {
    const { from, to, name, shape, effect, outcome, receivedAt } = write.record;
    const id = [from, to, name, shape].join('\n');
    const series = this.#series.get(id) ?? { last: write, lastWithEffect: undefined, longestGapNs: 0 };
    series.longestGapNs = Math.max(series.longestGapNs, receivedAt - series.last.record.receivedAt);
    series.last = write;
    if (outcome === 'completed' && effect !== 'none') series.lastWithEffect = write;
    this.#series.set(id, series);
  }

  /** The last of each statement that had an effect. */
  of(node: string): readonly Write[] {
    return [...this.#series.values()].flatMap(({ lastWithEffect: write }) =>
      write?.record.from === node ? write : [],
    );
  }

  /** Has another worker sent this word in its latest requests? */
  isCommon(word: string, node: string): boolean {
    return [...this.#series.values()].some(
      ({ last }) => last.record.from !== node && this.#isWorker(last.record.from) && last.text.includes(word),
    );
  }

  /**
   * The longest period of the statements that have had an effect since this time, a reaper among them. Endless if one
   * of them has come only once.
   */
  periodMsSince(time: number, isOfJob: (record: TrafficRecord) => boolean): number {
    const timers = [...this.#series.values()].filter(
      ({ lastWithEffect: write }) => write !== undefined && write.record.endedAt > time && !isOfJob(write.record),
    );
    return maxOf([0, ...timers.map(({ longestGapNs }) => msOf(longestGapNs) || Number.POSITIVE_INFINITY)]);
  }
}
