/** `--nemesis all` means those of its members that are possible on this target. */
import { isDeepStrictEqual } from 'node:util';
import { defaultsOf } from '../../../nemesis/index.ts';
import { membersOfAll, type ResolvedConfig, UsageError } from '../../config/index.ts';
import { entryNamed, type Registry } from '../registry.ts';
import type { PreparedRun } from './prepared-run.ts';

/** `refuse` throws a `UsageError` for a run that is impossible. A member with options of its own was asked for. */
export function withPossibleMembers(
  config: ResolvedConfig,
  { nemeses }: Registry,
  refuse: (config: ResolvedConfig) => void,
): Pick<PreparedRun, 'config' | 'inapplicable'> {
  if (config.isAll !== true) return { config };
  const inapplicable = config.nemeses.flatMap((choice) => {
    const defaults = defaultsOf(entryNamed(nemeses, 'nemesis', choice.name));
    if (!membersOfAll.includes(choice.name) || !isDeepStrictEqual(choice.options, defaults)) return [];
    try {
      refuse({ ...config, nemeses: [choice] });
      return [];
    } catch (error) {
      if (!(error instanceof UsageError) || error.problem.code !== 'unsupported-fault') throw error;
      return { nemesis: choice.name, why: error.problem.happened };
    }
  });
  const possible = config.nemeses.filter(({ name }) => !inapplicable.some(({ nemesis }) => nemesis === name));
  return { config: { ...config, nemeses: possible }, inapplicable };
}
