/**
 * Makes valid histories of thousands of operations by many concurrent clients, and seeds single faults in them.
 *
 *     crowdedHistory(workloads['growing set'], { seed: 1, clients: 30, operations: 3_000 })
 */
import type { Operation } from '../../../core/history/index.ts';
import { type Random, randomFrom } from './random-history.ts';

/** An object as clients see it. It keeps its own state. */
export interface LiveObject {
  invent(random: Random): { readonly f: string; readonly input: unknown };
  /** Lets the operation take effect. Returns its output, or `refused`. */
  apply(f: string, input: unknown): unknown;
}

export const refused: unique symbol = Symbol('refused');

export interface Crowd {
  readonly seed: number;
  readonly clients: number;
  readonly operations: number;
  /** One in this many operations has an unknown outcome. Default: none. */
  readonly oneLostIn?: number;
  /** Replaces the output of the first completion that it changes, after three quarters of the history. */
  readonly fault?: (f: string, output: unknown) => unknown;
}

interface OpenCall {
  readonly process: number;
  readonly f: string;
  readonly input: unknown;
  output?: unknown;
  hasEffect: boolean;
}

export function crowdedHistory(
  create: () => LiveObject,
  { seed, clients, operations, oneLostIn, fault }: Crowd,
): Operation[] {
  const random = randomFrom(seed);
  const object = create();
  const history: Operation[] = [];
  const open: (OpenCall | undefined)[] = Array.from({ length: clients });
  const processes = Array.from({ length: clients }, (_, client) => client);
  const lost: OpenCall[] = [];
  let invoked = 0;
  let openCount = 0;
  let seeded = false;
  const record = ({ process, f }: OpenCall, type: Operation['type'], value: unknown): void => {
    history.push({ index: history.length, time: history.length, process, type, f, value });
  };
  const takeEffect = (call: OpenCall): void => {
    call.output = object.apply(call.f, call.input);
    call.hasEffect = true;
  };
  while (invoked < operations || openCount > 0) {
    const client = random.below(clients);
    const call = open[client];
    if (lost.length > 0 && random.below(50) === 0) takeEffect(lost.shift() as OpenCall);
    if (call === undefined) {
      if (invoked === operations) continue;
      const started = { process: processes[client] as number, ...object.invent(random), hasEffect: false };
      record(started, 'invoke', started.input);
      open[client] = started;
      invoked++;
      openCount++;
      continue;
    }
    if (oneLostIn !== undefined && random.below(2 * oneLostIn) === 0) {
      record(call, 'info', null);
      if (!call.hasEffect) lost.push(call);
      processes[client] = (processes[client] as number) + clients;
    } else if (!call.hasEffect) {
      takeEffect(call);
      continue;
    } else if (call.output === refused) record(call, 'fail', call.input);
    else {
      const wrong: unknown =
        seeded || fault === undefined || 4 * invoked < 3 * operations ? call.output : fault(call.f, call.output);
      seeded ||= wrong !== call.output;
      record(call, 'ok', wrong);
    }
    open[client] = undefined;
    openCount--;
  }
  return history;
}
