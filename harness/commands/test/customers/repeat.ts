/** The command and the test that repeat one trial of a run. */
import { defaults, inCode, partsOf, regressionTest, replayCommand } from '../../../config/index.ts';
import { type PreparedRun, withRelativePaths } from '../../../runs/index.ts';

export interface Repetition {
  readonly command: string;
  readonly test: string;
}

/** `name`: what `--only` takes for it. Without that, they repeat the whole run. A harm without faults has no title. */
export function repetitionOf(
  { config, registry, isReplay }: Pick<PreparedRun, 'config' | 'registry' | 'isReplay'>,
  title: string,
  name: string | undefined,
  journey = '',
): Repetition {
  const { shard, changed, lanes, recheck, budgetMs, ...whole } = withRelativePaths(config);
  const { skip, ...unskipped } = { ...whole, failFast: false, allowUnknown: false };
  const named = config.named?.filter((key) => key !== 'failFast' && key !== 'allowUnknown');
  const own =
    name === undefined || isReplay ? whole : { ...unskipped, ...(named && { named }), only: name ? [name] : [] };
  const { command, isExploration, discovery } = own;
  const { target, ...options } = {
    ...Object.fromEntries(partsOf(own, registry.nemeses)),
    ...(name && !isReplay && { only: name }),
  } as Record<string, unknown>;
  const all = { ...(command && { command }), ...(target !== undefined && { target }), ...options };
  const test =
    isExploration && discovery === undefined
      ? `seamproof(${inCode(target ?? defaults.target)}).explore(${inCode(command ?? journey)}, ${inCode(options)});`
      : regressionTest(title || 'without faults', isExploration ? 'explore' : 'run', all);
  return { command: replayCommand(own, registry.nemeses), test };
}
