/**
 * Performs the operations of a workload: one HTTP request for each, to the node of the process. It doesn't use undici,
 * which takes twice the CPU time, and whose errors don't tell whether anything was sent.
 */
import {
  type Attempt,
  type ClientOperation,
  type ClientOptions,
  createAffinity,
  type Outcome,
  type WorkloadClient,
  withSignal,
} from '../index.ts';
import { createHttpClient } from './http.ts';
import { callOf, type Requests } from './requests.ts';

export type { Request, Requests } from './requests.ts';

export function createClient({
  endpoints,
  operations,
  requests,
  random,
  connect,
  affinity = createAffinity(endpoints, random),
}: ClientOptions): WorkloadClient {
  const http = createHttpClient(endpoints, connect);
  const begin = (operation: ClientOperation, onOutcome: (outcome: Outcome) => void): Attempt => {
    const { f, process } = operation;
    const meaning = Object.hasOwn(operations, f) ? operations[f] : undefined;
    const request = Object.hasOwn(requests, f) ? (requests as Requests)[f] : undefined;
    if (meaning === undefined || request === undefined)
      throw new Error(`this workload has no function ${f}, only ${Object.keys(operations).join(', ')}`);
    const call = Object.assign(callOf(request(operation), meaning, operation), { endpoint: affinity.of(process) });
    return http.begin(call, (outcome) => {
      affinity.after(process, outcome);
      onOutcome(outcome);
    });
  };
  return {
    pureFunctions: Object.entries(operations).flatMap(([name, { pure }]) => (pure === true ? [name] : [])),
    begin,
    invoke: (operation, signal) => withSignal(signal, (onOutcome) => begin(operation, onOutcome)),
    close: () => http.close(),
  };
}
