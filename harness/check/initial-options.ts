/** Reads `--initial` and `--initial-by-key`, and checks that the states fit the model. */
import { modelsFromAnyState } from '../../checkers/index.ts';
import { parseExactly } from '../../core/formats/index.ts';
import { UsageError } from '../config/index.ts';
import { type ModelSettings, modelFor } from './model-for.ts';
import type { CheckSettings } from './settings.ts';

export function initialOf(text: string, settings: ModelSettings): Pick<CheckSettings, 'initial' | 'anyInitial'> {
  const { name } = modelFor(settings);
  if (text !== 'any') return { initial: fitting('--initial', jsonOf('initial', text, '0, null, \'"a"\' or \'{"x":0}\''), settings) };
  if ((modelsFromAnyState as readonly string[]).includes(name)) return { anyInitial: true };
  throw new UsageError({
    code: 'invalid-value',
    happened: `--initial is any, but the model ${name} needs a known initial state`,
    expected: `a state as JSON, or one of the models ${modelsFromAnyState.join(', ')}`,
  });
}

export function initialByKeyOf(text: string, settings: ModelSettings): Readonly<Record<string, unknown>> {
  const byKey = jsonOf('initial-by-key', text, '{"x":0,"y":5}');
  if (typeof byKey !== 'object' || byKey === null || Array.isArray(byKey)) throw notByKey(text);
  const model = modelFor(settings);
  if (model.partition !== undefined) {
    throw new UsageError({
      code: 'invalid-value',
      happened: `--initial-by-key needs objects with a state of their own, but here the model ${model.name} has one state for all keys`,
      expected: `--initial with ${model.initially?.form ?? 'that state'}`,
    });
  }
  for (const [key, initial] of Object.entries(byKey)) fitting(`--initial-by-key for ${JSON.stringify(key)}`, initial, settings);
  return byKey as Readonly<Record<string, unknown>>;
}

/** Throws a `UsageError` if the model can't begin in this state. */
function fitting(flag: string, initial: unknown, settings: ModelSettings): unknown {
  const { name, initially } = modelFor(settings);
  if (initial === null || initially === undefined || initially.fits(initial)) return initial;
  throw new UsageError({
    code: 'invalid-value',
    happened: `${flag} is ${JSON.stringify(initial)}`,
    expected: `${initially.form}, for the model ${name}`,
  });
}

/** Parses the text in the same way as the values in a history, because it's compared with them. */
function jsonOf(flag: string, text: string, example: string): unknown {
  try {
    return parseExactly(text);
  } catch (cause) {
    throw new UsageError(
      { code: 'invalid-value', happened: `--${flag} is ${JSON.stringify(text)}`, expected: `JSON, for example ${example}` },
      { cause },
    );
  }
}

function notByKey(text: string): UsageError {
  return new UsageError({
    code: 'invalid-value',
    happened: `--initial-by-key is ${text}`,
    expected: 'an object of initial states by key, for example {"x":0,"y":5}',
  });
}
