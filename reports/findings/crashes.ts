/**
 * One crash is one finding. The same line may throw with several messages, and what follows from it, such as a service
 * that stays down or the trace in its log, needs no fix of its own.
 */
import type { Crash, Exploration } from '../../core/evidence/exploration.ts';
import { hasStoppedJob, type Placed } from './causes.ts';

const framesOf = ({ stack }: Crash): string =>
  stack
    .flatMap(
      (line) => /\S+(?::\d+|", line \d+)/.exec(/^\s*(?:at|File|from) |\.go:\d/.test(line) ? line : '')?.[0] ?? [],
    )
    .join();

export const isSameCrash = (one: Crash, other: Crash): boolean =>
  one.role === other.role && (framesOf(one) === framesOf(other) || [one, other].some((own) => framesOf(own) === ''));

/**
 * By id, so that chance doesn't decide: the first crash of the same role at the same frames. One without a trace goes
 * with any of its role.
 */
export function firstLike(id: string, { crashes = [] }: Exploration): Crash | undefined {
  const crash = crashes.find((one) => one.id === id);
  const frames = crash && framesOf(crash);
  const traced = crashes
    .filter((one) => one.role === crash?.role && framesOf(one) !== '')
    .sort((a, b) => a.id.localeCompare(b.id));
  return traced.find((one) => frames === '' || framesOf(one) === frames) ?? crash;
}

/** `undefined`: this ending has a cause of its own. */
export function crashBehind({ ending, trials: [trial] }: Placed, exploration: Exploration): Crash | undefined {
  const { crashes = [], endings } = exploration;
  const { kind, checker, summary } = ending;
  const crash = firstLike(trial?.crashes?.[0] ?? '', exploration);
  if (kind === 'crashed' || kind === 'died' || hasStoppedJob(ending)) return crash;
  if (checker === 'storms') {
    const staysDown = endings.some((one) => one.kind === 'died' && one.summary.startsWith(`${crash?.role} `));
    return staysDown && summary.startsWith("the system doesn't recover") ? crash : undefined;
  }
  const [, role] = (checker === 'log-pattern' && /^(\S+) printed (?:an exception|a panic)/.exec(summary)) || [];
  return firstLike(crashes.find((one) => one.role === role)?.id ?? '', exploration);
}
