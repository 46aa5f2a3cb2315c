/** Checks that the initial states fit the model. */
import { modelsFromAnyState } from '../../../checkers/index.ts';
import { partThatIsNoJson } from '../../../core/formats/mapped/operations.ts';
import { UsageError } from '../../config/index.ts';
import { type ModelSettings, modelFor } from './model-for.ts';
import type { CheckSettings } from './settings.ts';

type InitialStates = Pick<CheckSettings, 'initial' | 'anyInitial' | 'initialByKey'>;

const invalid = (happened: string, expected: string): UsageError =>
  new UsageError({ code: 'invalid-value', happened, expected });

export function initialStates(
  { initial, anyInitial, initialByKey }: Partial<Readonly<Record<keyof InitialStates, unknown>>>,
  settings: ModelSettings,
): InitialStates {
  const { name } = modelFor(settings);
  if (typeof (anyInitial ?? false) !== 'boolean')
    throw invalid(`anyInitial is ${JSON.stringify(anyInitial)}`, 'true or false');
  if (anyInitial === true && initial !== undefined)
    throw invalid('initial and anyInitial are both given', 'only one of the two');
  if (anyInitial === true && !(modelsFromAnyState as readonly string[]).includes(name)) {
    const expected = `a state as JSON, or one of the models ${modelsFromAnyState.join(', ')}`;
    throw invalid(`--initial is any, but the model ${name} needs a known initial state`, expected);
  }
  return {
    ...(anyInitial === true ? { anyInitial } : {}),
    ...(initial === undefined ? {} : { initial: fitting('--initial', initial, settings) }),
    ...(initialByKey === undefined ? {} : { initialByKey: fittingByKey(initialByKey, settings) }),
  };
}

function fittingByKey(byKey: unknown, settings: ModelSettings): Readonly<Record<string, unknown>> {
  if (typeof byKey !== 'object' || byKey === null || Array.isArray(byKey) || partThatIsNoJson(byKey) !== undefined)
    throw invalid(
      `--initial-by-key is ${partThatIsNoJson(byKey) ?? JSON.stringify(byKey)}`,
      'an object of initial states by key, for example {"x":0,"y":5}',
    );
  const model = modelFor(settings);
  if (model.partition !== undefined) {
    throw invalid(
      `--initial-by-key needs objects with a state of their own, but here the model ${model.name} has one state for all keys`,
      `--initial with ${model.initially?.form ?? 'that state'}`,
    );
  }
  for (const [key, initial] of Object.entries(byKey))
    fitting(`--initial-by-key for ${JSON.stringify(key)}`, initial, settings);
  return byKey as Readonly<Record<string, unknown>>;
}

/** Throws a `UsageError` if the model can't begin in this state. */
function fitting(flag: string, initial: unknown, settings: ModelSettings): unknown {
  const odd = partThatIsNoJson(initial);
  if (odd !== undefined) throw invalid(`${flag} holds ${odd}`, 'a value that JSON can hold');
  const { name, initially } = modelFor(settings);
  if (initial === null || initially === undefined || initially.fits(initial)) return initial;
  throw invalid(`${flag} is ${JSON.stringify(initial)}`, `${initially.form}, for the model ${name}`);
}
