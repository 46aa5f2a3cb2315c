/** What a caller gets in place of a lost request or response. */
import type { Loss } from '../../core/contracts/links.ts';
import type { NemesisContext, PlannedFault } from '../nemesis.ts';
import { millisecondsOf } from '../options.ts';

const inTurn = 'in-turn';

export const lossOptions = {
  how: {
    default: inTurn,
    values: ['reset', 'close', 'silence', inTurn],
    description: `what the caller gets instead: reset, close, silence, or ${inTurn} for reset and close in turn`,
  },
  silenceMs: { default: 5000, description: 'silence ends with a reset after this time at the latest, milliseconds' },
} as const;

export const silenceMsOf = (given: PlannedFault['options']): number =>
  given['how'] === 'silence' ? millisecondsOf(given, 'silenceMs', lossOptions.silenceMs) : 0;

export interface Losses {
  next(): Loss;
  /** Resolves once every silence has lasted its time, or at once if the run is stopped. */
  ended(): Promise<void>;
}

/** `others`: further values of `how` that the fault allows. */
export function lossesOf(
  fault: PlannedFault,
  context: NemesisContext,
  signal: AbortSignal,
  others: Readonly<Record<string, Loss>> = {},
): Losses {
  // Schedules from before this option were all of resets.
  const how = String(fault.options['how'] ?? 'reset');
  // Faults begin with each in turn too, or those that lose one response would only ever reset.
  let turn = Number(/\d+$/.exec(fault.id)?.[0] ?? 1);
  let lastSilence = Promise.resolve();
  return {
    next() {
      if (how === 'reset' || how === 'close') return { how };
      if (how === 'silence') {
        lastSilence = context.sleep(silenceMsOf(fault.options), signal).catch(() => undefined);
        return { how, until: lastSilence };
      }
      turn += 1;
      return others[how] ?? { how: turn % 2 === 0 ? 'reset' : 'close' };
    },
    ended: () => lastSilence,
  };
}
