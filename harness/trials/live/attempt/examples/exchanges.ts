/** Keeps the first bytes of writes and of their responses. The traffic's records have only digests of those. */
import type { RequestView } from '../../../../../core/contracts/links.ts';
import { bodyOf, clipped } from '../../../../../core/evidence/excerpts.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import type { ShownRequest } from '../../../../../core/evidence/proof-examples.ts';
import { cancelledStatus } from '../../../../../core/evidence/traffic.ts';
import type { RunningSystem } from '../../../../learn/index.ts';

export interface Exchange {
  readonly view: RequestView;
  readonly sent: string;
  readonly received: string;
  readonly record: TrafficRecord;
}

const bytesMax = 4096;
/** A retry loop may write without end. */
const exchangesMax = 2000;

export class Exchanges {
  /** In the order in which they ended. */
  readonly all: Exchange[] = [];
  readonly stop: () => void;

  constructor(plane: RunningSystem['plane']) {
    const open = new Map<number, { readonly view: RequestView; readonly sent: string; received: string }>();
    const removeRule = plane.addRule({
      id: 'exchanges',
      decide: () => undefined,
      read: (view, bytes) => {
        if (view.mayWrite !== true || this.all.length >= exchangesMax) return;
        const exchange = { view, sent: bytes.toString('utf8', 0, bytesMax), received: '' };
        open.set(view.receivedAt, exchange);
        view.readResponse = (part) => {
          exchange.received += part.toString('utf8', 0, Math.max(0, bytesMax - exchange.received.length));
        };
      },
    });
    const stopListening = plane.onTraffic((record) => {
      const exchange = open.get(record.receivedAt);
      if (exchange !== undefined && open.delete(record.receivedAt)) this.all.push({ ...exchange, record });
    });
    this.stop = () => {
      removeRule();
      stopListening();
    };
  }
}

export function shown({ record, received }: Exchange): ShownRequest {
  const { from, to, name = record.method, protocol, status, effect } = record;
  if (status === undefined || status === cancelledStatus) return { from, to, name, response: 'none' };
  const ofStore = status >= 400 ? 'an error' : effect === 'none' ? 'no row was changed' : 'done';
  const response = protocol === 'http1' ? `${status} ${clipped(bodyOf(received))}`.trim() : ofStore;
  return { from, to, name, response };
}
