/** Shows the phases of a run that has trials, and counts their times. */
import { msOf } from '../../../../core/util/nanoseconds.ts';
import type { Run } from '../../../runs/index.ts';

export class Phases {
  current = 'deploy';
  readonly #run: Pick<Run, 'clock' | 'observer'>;
  readonly #ms: Record<string, number> = {};
  #beganMs = 0;

  constructor(run: Pick<Run, 'clock' | 'observer'>) {
    this.#run = run;
  }

  enter(phase: string, describe?: () => readonly string[]): void {
    const nowMs = msOf(this.#run.clock.now());
    this.#ms[this.current] = Math.round((this.#ms[this.current] ?? 0) + nowMs - this.#beganMs);
    if (phase !== this.current) this.#run.observer.phase(phase, describe);
    [this.current, this.#beganMs] = [phase, nowMs];
  }

  end(): Readonly<Record<string, number>> {
    this.enter(this.current);
    return this.#ms;
  }
}
