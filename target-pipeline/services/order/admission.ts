/**
 * Admission control: under overload, the leader refuses new sagas before it does any work for them. Open sagas,
 * health checks and the renewal of the lease are never refused.
 *
 * The sign of overload is the time that the leader's own writes take. A renewal waits in the same queues as they do, so
 * the leader keeps its lease as long as they are quick. No fixed number of sagas would do, because a slow machine loses
 * its leader at a number that a fast one needs.
 */
import { createLoadShedder, requestDeadline, shedResponse } from '../../resilience/index.ts';
import type { Counter, Runtime } from '../../runtime/port.ts';
import type { Orchestrator } from '../../saga/index.ts';
import type { Registers } from '../../store/index.ts';
import { ProblemError, type RouteHandler } from '../http.ts';

export interface AdmissionOptions {
  /** New orders are refused while this many are unfinished, so that an outage leaves a bounded backlog. */
  readonly unfinishedMax: number;
  readonly leaseMs: number;
}

/** Throws the refusal, unless the leader may begin this saga beside those that it has. */
export type Admit = (saga: 'order' | 'cancellation', sagas: Orchestrator) => void;

/** Writes that take this share of the lease are slow. */
const slowShareOfLease = 1 / 12;
/** So few sagas are not the reason why writes are slow. A slow network or disk must not stop all orders. */
const alwaysAdmitted = 24;
const readLimits = { concurrencyMax: 3, queueMax: 16 };

const shedCounter = ({ metrics }: Runtime): Counter =>
  metrics.counter('requests_shed_total', 'Requests shed before any work began.', ['reason']);

export function createAdmission(runtime: Runtime, registers: Registers, options: AdmissionOptions): Admit {
  const shed = shedCounter(runtime);
  const refuse = (reason: 'queue-full' | 'slow-writes'): never => {
    shed.inc({ reason });
    const detail = `The leader is overloaded and shed this request (${reason}). Nothing was done. Retry after 1 s.`;
    throw new ProblemError({ code: 'overloaded', status: 503, detail }, { 'retry-after': '1' });
  };
  return (saga, sagas) => {
    if (saga === 'order' && sagas.inProgress() >= options.unfinishedMax) refuse('queue-full');
    // The limit falls steadily as writes get slower. With a mere threshold, a burst would pass before any write is
    // slow.
    const headroom = Math.max(1, (slowShareOfLease * options.leaseMs) / registers.recentWriteMs);
    if (sagas.working() >= alwaysAdmitted * headroom ** 2) refuse('slow-writes');
  };
}

/** Customers' reads take turns on each node. Otherwise they could fill the replicas' queues without any new order. */
export function limitReads(runtime: Runtime, timeoutMs: number, read: RouteHandler): RouteHandler {
  const shed = shedCounter(runtime);
  const shedder = createLoadShedder(readLimits, runtime.clock, (reason) => shed.inc({ reason }));
  return async (request, params) => {
    const deadline = requestDeadline(request.headers, runtime.clock, timeoutMs);
    const admission = await shedder.run({ deadline }, () => read(request, params));
    return admission.kind === 'done' ? admission.value : shedResponse(admission.reason, 1);
  };
}
