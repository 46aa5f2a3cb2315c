/**
 * Finds other settings under which an invalid history is valid. Other tools have other defaults: Knossos accepts every
 * read of nil, and its users often begin with 0. A hint is never a guess: the history was judged again with these
 * settings.
 */
import { type LinearizabilityResult, modelsFromAnyState } from '../../../../checkers/index.ts';
import { shortText } from '../../../../core/history/short-value.ts';
import { defined } from '../../../../core/util/defined.ts';
import { countNilReads, type Judging, judgeHistory, type ModelOutcome } from '../model.ts';
import { modelFor } from '../model-for.ts';
import type { CheckSettings } from '../settings.ts';
import { statesLeftOver } from './left-over.ts';
import { nearViolation } from './near-violation.ts';

export interface Hint {
  /** The flags to add to the command. Absent: a value is too long to show. */
  readonly flags?: readonly string[];
  readonly message: string;
}

/** `unclear`: the verdict is unknown, but not because of a limit. For example, nothing was read any more. */
interface Trial {
  readonly outcome: 'valid' | 'unclear' | 'invalid' | 'undecided';
  readonly initialStates?: ReadonlyMap<string | undefined, unknown>;
}

type Judge = (settings: CheckSettings, key?: string) => Promise<Trial>;

/** Another setting to try. `condition` says when it is the right one. */
interface Alternative {
  readonly flags: readonly string[];
  readonly changes: Partial<CheckSettings>;
  readonly condition: string;
}

/** `violation`: the result under `settings`. `timeMs`: the time limit for all trials together. */
export async function findHint(
  judging: Judging,
  settings: CheckSettings,
  violation: ModelOutcome,
  timeMs: number,
): Promise<Hint | undefined> {
  const alternatives = alternativesTo(settings, violation);
  const { key } = violation.result;
  // In a run of the harness, the meaning of a read and the initial state are known.
  if (alternatives.length === 0 || judging.isRun) return undefined;
  const judge = judgeWithin(judging, timeMs);
  const all = combined(settings, alternatives);
  // Most violations stay under all settings. To see that near the violation, or on one key, takes less time.
  const near = all.anyInitial === true ? nearViolation(violation) : undefined;
  if (near !== undefined) {
    const reading = { ...near, format: judging.reading.format, warnings: [] };
    const { outcome } = await judgeWithin({ reading, partition: 'key', isRun: false }, timeMs / 2)(all);
    if (outcome === 'invalid') return undefined;
  }
  if (key !== undefined && !isExplained(await judge(all, key))) return undefined;
  const together = await judge(all);
  if (!isExplained(together)) return undefined;
  const chosen =
    (await oneOf(settings, alternatives, judge)) ??
    (await withKnownInitial(settings, { alternatives, trial: together }, judge));
  const flags = chosen.alternatives.flatMap((one) => one.flags);
  const verdict =
    chosen.trial.outcome === 'valid' ? 'this history is valid' : 'the verdict on this history is unknown, not invalid';
  const conditions = chosen.alternatives.map(({ condition }) => condition).join(', and ');
  const shown = flags.map((flag) => (isTooLong(flag) ? shortText(flag) : flag));
  const message = `With ${shown.join(' ')}, ${verdict}. Use it if ${conditions}.`;
  return flags.some(isTooLong) ? { message } : { flags, message };
}

function judgeWithin(judging: Judging, totalMs: number): Judge {
  const deadline = performance.now() + totalMs;
  return async (settings, key) => {
    const timeMs = deadline - performance.now();
    if (timeMs <= 0) return { outcome: 'undecided' };
    const { result, initialStates } = await judgeHistory(
      { ...judging, ...defined({ key }) },
      { ...settings, timeMs },
      'none',
    );
    return { outcome: outcomeOf(result), ...defined({ initialStates }) };
  };
}

function outcomeOf({ verdict, reason }: LinearizabilityResult): Trial['outcome'] {
  if (verdict !== 'unknown') return verdict;
  return reason?.kind === 'vacuous' ? 'unclear' : 'undecided';
}

const isExplained = ({ outcome }: Trial): boolean => outcome === 'valid' || outcome === 'unclear';

interface Chosen {
  readonly alternatives: readonly Alternative[];
  readonly trial: Trial;
}

/**
 * Looks for a single alternative that is enough. One with the verdict valid is better than one with the verdict
 * unknown.
 */
async function oneOf(
  settings: CheckSettings,
  alternatives: readonly Alternative[],
  judge: Judge,
): Promise<Chosen | undefined> {
  let unclear: Chosen | undefined;
  for (const alternative of alternatives) {
    const trial = await judge(combined(settings, [alternative]));
    if (!isExplained(trial)) continue;
    const chosen = await withKnownInitial(settings, { alternatives: [alternative], trial }, judge);
    if (chosen.trial.outcome === 'valid') return chosen;
    unclear ??= chosen;
  }
  return unclear;
}

function alternativesTo(settings: CheckSettings, violation: ModelOutcome): readonly Alternative[] {
  const { initial, anyInitial, initialByKey, nilReads, failedCas } = settings;
  const found: Alternative[] = [];
  const isInitialGiven = initial !== undefined || anyInitial === true || initialByKey !== undefined;
  if (!isInitialGiven) found.push(...otherInitial(settings, violation));
  if (nilReads === 'value' && countNilReads(violation) > 0) {
    const condition = 'a read that returned null saw nothing';
    found.push({ flags: ['--nil-reads', 'any'], changes: { nilReads: 'any' }, condition });
  }
  if (failedCas === 'observe') {
    const condition = 'a failed compare-and-set says nothing about the value';
    found.push({ flags: ['--failed-cas', 'ignore'], changes: { failedCas: 'ignore' }, condition });
  }
  return found;
}

function otherInitial(settings: CheckSettings, { events }: ModelOutcome): readonly Alternative[] {
  const model = modelFor(settings);
  if ((modelsFromAnyState as readonly string[]).includes(model.name)) return [anyState];
  const states = statesLeftOver(events.operations, model);
  if (states.size === 0) return [];
  const condition = 'an earlier run may have left this';
  if (!states.has(undefined)) {
    const initialByKey = Object.fromEntries(states) as Readonly<Record<string, unknown>>;
    return [
      { flags: ['--initial-by-key', quoted(JSON.stringify(initialByKey))], changes: { initialByKey }, condition },
    ];
  }
  const initial = states.get(undefined);
  return states.size > 1
    ? []
    : [{ flags: ['--initial', quoted(JSON.stringify(initial))], changes: { initial }, condition }];
}

const anyState: Alternative = {
  flags: ['--initial', 'any'],
  changes: { anyInitial: true },
  condition: 'the objects may have held other values before the first operation',
};

const combined = (settings: CheckSettings, alternatives: readonly Alternative[]): CheckSettings =>
  alternatives.reduce((changed, { changes }) => ({ ...changed, ...changes }), settings);

/** Replaces `--initial any` by one initial state, if a single one explains all objects. */
async function withKnownInitial(settings: CheckSettings, chosen: Chosen, judge: Judge): Promise<Chosen> {
  const { alternatives, trial } = chosen;
  if (!alternatives.includes(anyState)) return chosen;
  const model = modelFor(settings);
  const nameOf = (initial: unknown): string => model.canonical(model.init(initial));
  const states = new Map([...(trial.initialStates?.values() ?? [])].map((initial) => [nameOf(initial), initial]));
  states.delete(nameOf(undefined));
  if (states.size !== 1) return chosen;
  const [initial] = states.values();
  const known: Alternative = {
    flags: ['--initial', quoted(JSON.stringify(initial))],
    changes: { initial },
    condition: 'that was the state before the first operation',
  };
  if (known.flags.some(isTooLong)) return chosen;
  const exact = alternatives.map((one) => (one === anyState ? known : one));
  const again = await judge(combined(settings, exact));
  // A single read proves nothing if the initial state is unknown, but it does if the state is known.
  return again.outcome === 'valid' || again.outcome === trial.outcome ? { alternatives: exact, trial: again } : chosen;
}

/** A longer value would hide the advice. */
const isTooLong = (flag: string): boolean => flag.length > 1_000;

/** Quotes a text for a shell, if it needs quotes. */
const quoted = (text: string): string => (/^[\w.-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);
