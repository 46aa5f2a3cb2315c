/** Which runs load the hooks that find lines of code. The other runs needn't import the baseline's code. */
import type { Hooks } from '../../../core/contracts/hooks.ts';
import { isTargetFile } from '../../config/index.ts';
import type { PreparedRun, Run } from '../../runs/index.ts';

/** Only the oracle's findings have lines, and under load it judges only customers without a check. */
export async function hooksFor({ config, workload, secrets }: PreparedRun): Promise<Hooks | undefined> {
  const isUnchecked =
    config.command !== undefined || workload.journeys?.some((one) => !one.hasCheck && !one.hasCheckAll);
  const isWanted = config.isExploration ?? (isUnchecked && isTargetFile(config.target));
  if (!isWanted || config.findsLines === false) return undefined;
  const { LineFinder } = await import('../../learn/index.ts');
  return new LineFinder({ mask: (text) => secrets.shown(text, 'strict') }).hooks();
}

/** After a start that has failed. If so, it tells the user. */
export async function mayRetryWithoutHooks({ hooks, signal, seen, observer }: Run, error: unknown): Promise<boolean> {
  if (hooks === undefined || signal.aborted || seen.leftovers.length > 0) return false;
  const { mayBeDueToHooks, tryingWithoutHooks } = await import('../../learn/index.ts');
  if (!mayBeDueToHooks(error)) return false;
  observer.note(tryingWithoutHooks);
  return true;
}
