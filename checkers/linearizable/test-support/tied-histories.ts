/** Histories in which many events have the same time. */
import type { Operation } from '../../../core/history/index.ts';

export type Step = readonly [process: number, f: string, value: unknown, key?: string];

/** All steps begin and end at the same time. The lines of each client stand together. */
export const atOneTime = (...steps: readonly Step[]): Operation[] =>
  steps.flatMap(([process, f, value, key], at) => {
    const common = { time: 5, process, f, ...(key === undefined ? {} : { key }) };
    return [
      { ...common, index: 2 * at, type: 'invoke' as const, value: f === 'read' ? null : value },
      { ...common, index: 2 * at + 1, type: 'ok' as const, value },
    ];
  });

/** What a recorder with a coarse clock writes, if it sorts its lines by time and client. */
export function coarse(history: readonly Operation[], tick: number): Operation[] {
  return history
    .map((operation) => ({ ...operation, time: Math.floor(operation.time / tick) }))
    .sort((a, b) => a.time - b.time || Number(a.process) - Number(b.process))
    .map((operation, index) => ({ ...operation, index }));
}
