/** Puts an exploration together: for the command, for `system.race` of a test, and for the simulation. */

import { msOf } from '../../../core/util/nanoseconds.ts';
import { AttemptRunner, type AttemptRunnerOptions } from './attempt/index.ts';
import { Findings, type FindingsOptions } from './record/index.ts';
import { Halt } from './system/index.ts';
import { Explorer, type ExplorerOptions } from './trials/index.ts';

export interface Wiring
  extends Pick<AttemptRunnerOptions, 'rulings' | 'source' | 'canReset' | 'start'>,
    Pick<FindingsOptions, 'repeat'>,
    Partial<Pick<FindingsOptions, 'done' | 'note' | 'onConcluded'>> {
  readonly options: ExplorerOptions;
  readonly horizonMs: number;
}

export interface WiredExploration {
  readonly findings: Findings;
  readonly runner: AttemptRunner;
  /** Resolves with `false` if no further trial could be judged. A doubt then says why. */
  explore(): Promise<boolean>;
}

const nothing = (): void => undefined;

export function wireExploration({ options, horizonMs, ...wiring }: Wiring): WiredExploration {
  const { rulings, source, canReset, start, repeat, done = [], note = nothing, onConcluded = nothing } = wiring;
  const { acceptFile, shard, ages, compareLibraries, clock } = options;
  const findings = new Findings({
    fixed: {
      horizonMs,
      acceptFile,
      ignored: rulings.ignored,
      rejected: rulings.rejected,
      ...(shard && { shards: { made: [shard.index], of: shard.of } }),
    },
    done,
    repeat,
    note,
    onConcluded,
    nowMs: () => msOf(clock.now()),
  });
  const runner = new AttemptRunner({
    rulings,
    source,
    canReset,
    start,
    ages,
    comparesLibraries: compareLibraries,
    onSight: (finding, attempt) => findings.sight(finding, attempt),
  });
  async function explore(): Promise<boolean> {
    try {
      await new Explorer(runner, findings, options).explore();
      return true;
    } catch (error) {
      if (!(error instanceof Halt)) throw error;
      findings.doubt(error.message);
      return false;
    }
  }
  return { findings, runner, explore };
}
