/**
 * Handles SIGINT and SIGTERM. The first signal aborts the run: it heals its faults, collects evidence, writes its
 * reports, and exits with 130 or 143. A second signal ends it at once. One Ctrl-C can arrive twice, from the terminal
 * and again from `npx`, so a second signal that follows very quickly is ignored.
 */
import { exitCodes } from '../config/index.ts';

export type InterruptingSignal = 'SIGINT' | 'SIGTERM';

const duplicateWithinMs = 500;

/** The reason for aborting a run that was interrupted by a signal, from a person or a CI system. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
  readonly signalName: InterruptingSignal;

  constructor(signalName: InterruptingSignal) {
    super(`interrupted by ${signalName}`);
    this.signalName = signalName;
  }

  get exitCode(): number {
    return this.signalName === 'SIGINT' ? exitCodes.interrupted.code : exitCodes.terminated.code;
  }
}

interface SignalSource {
  on(event: InterruptingSignal, listener: () => void): unknown;
  off(event: InterruptingSignal, listener: () => void): unknown;
}

export interface InterruptionOptions {
  readonly source: SignalSource;
  readonly nowMs: () => number;
  readonly onFirst: (interrupted: Interrupted) => void;
  readonly onSecond: (interrupted: Interrupted) => void;
}

export interface Interruption {
  readonly signal: AbortSignal;
  /** Aborts the run for another reason. Does nothing if the run is already aborted. */
  abort(reason: Error): void;
  stop(): void;
}

export function watchForInterruption({ source, nowMs, onFirst, onSecond }: InterruptionOptions): Interruption {
  const controller = new AbortController();
  let firstAtMs: number | undefined;

  const listenerFor = (signalName: InterruptingSignal) => () => {
    const interrupted = new Interrupted(signalName);
    if (firstAtMs === undefined) {
      firstAtMs = nowMs();
      onFirst(interrupted);
      controller.abort(interrupted);
    } else if (nowMs() - firstAtMs >= duplicateWithinMs) {
      onSecond(interrupted);
    }
  };
  const listeners = { SIGINT: listenerFor('SIGINT'), SIGTERM: listenerFor('SIGTERM') } as const;
  source.on('SIGINT', listeners.SIGINT);
  source.on('SIGTERM', listeners.SIGTERM);

  return {
    signal: controller.signal,
    abort: (reason) => controller.abort(reason),
    stop: () => {
      source.off('SIGINT', listeners.SIGINT);
      source.off('SIGTERM', listeners.SIGTERM);
    },
  };
}
