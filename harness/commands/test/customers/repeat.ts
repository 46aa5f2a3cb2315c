/** The command and the test that repeat one trial of a run. */
import { partsOf, regressionTest, replayCommand } from '../../../config/index.ts';
import { type Run, withRelativePaths } from '../../../runs/index.ts';
import type { Step } from '../coverage/index.ts';

export interface Repetition {
  readonly command: string;
  readonly test: string;
}

/** Without a step, they repeat the whole run. A harm without faults has no trial, and so no title. */
export function repetitionOf({ config, registry, isReplay }: Run, title: string, step: Step | undefined): Repetition {
  const { shard: _, changed: __, lanes: ___, ...whole } = withRelativePaths(config);
  const own = { ...whole, ...(step && !isReplay && { only: [step.name] }) };
  // The library has no such option, and lines decide no verdict.
  const { lines: _lines, ...options } = Object.fromEntries(partsOf(own, registry.nemeses));
  return {
    command: replayCommand(own, registry.nemeses),
    test: regressionTest(title || 'without faults', 'run', {
      ...(own.command && { command: own.command }),
      ...options,
    }),
  };
}
