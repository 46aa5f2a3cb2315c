/** Makes operations of the requests of a command, which can't record them itself. */
import { copyLabel, type TrafficRecord } from '../../../../core/evidence/index.ts';
import { keyPatternOf } from '../../../../core/evidence/journeys.ts';
import type { ToldStep } from '../../../../core/evidence/steps.ts';
import { type ErrorCode, isDefinite } from '../../../../core/history/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { toldBy } from '../../../customers/index.ts';
import type { Run } from '../../../runs/index.ts';
import { isOfCustomer } from '../../../trials/index.ts';

/** For the whole run: the processes that have no open operation, and how many there are. */
export class History {
  readonly #free: number[] = [];
  #processes = 0;

  /** Must come before any fault, because the first rule that acts hides a request from the others. */
  follow({ links, idPrefix, recorder }: Run, steady: (name: string) => string): void {
    const anyKey = keyPatternOf(idPrefix);
    const open = new Map<number, { readonly process: number; readonly f: string }>();
    links.addRule({
      id: 'history',
      decide: (view) => {
        if (!isOfCustomer(view)) return undefined;
        const key = [view.path, ...Object.values(view.headers)].join(' ').match(anyKey)?.[0];
        const process = this.#free.pop() ?? this.#processes++;
        const operation = { process, f: steady(view.name ?? view.method), ...defined({ key }) };
        recorder.append({ ...operation, type: 'invoke', value: null });
        open.set(view.receivedAt, operation);
        return undefined;
      },
    });
    links.onTraffic((record) => {
      const operation = record.faults.includes(copyLabel) ? undefined : open.get(record.receivedAt);
      if (operation === undefined) return;
      open.delete(record.receivedAt);
      const { outcome, status } = toldBy(record);
      const message = status === undefined ? 'no response came' : `the status was ${status}`;
      const error = outcome === 'ok' ? undefined : { code: codeOf(record, outcome), message };
      const type = error === undefined ? 'ok' : isDefinite(error.code) ? 'fail' : 'info';
      recorder.append({ ...operation, type, value: { ...defined({ status }), attempts: 1 }, ...defined({ error }) });
      if (type !== 'info') this.#free.push(operation.process);
    });
  }
}

function codeOf({ outcome: end, status }: TrafficRecord, outcome: ToldStep['outcome']): ErrorCode {
  if (outcome === 'refused') return status === 429 ? 'overloaded' : 'refused';
  if (end === 'completed') return 'server-error';
  return end === 'caller-closed' ? 'timeout' : 'connection-lost';
}
