/**
 * Describes the model of a check and what it took for granted: the initial state, and what a read without a value
 * means.
 */
import { type CheckSettings, type ModelCheck, modelFor } from '../../commands/check/index.ts';

export function modelWords(
  settings: CheckSettings,
  { partition, nilReads = 0 }: Pick<ModelCheck, 'partition' | 'nilReads'>,
): string {
  const { model, nilReads: meaning } = settings;
  const readWords = meaning === 'any' ? 'a read of null says nothing' : 'a read of null found no value';
  return [
    model,
    initialWords(settings),
    ...(nilReads === 0 ? [] : [readWords]),
    ...(partition === 'none' ? ['all keys as one object'] : []),
  ].join(', ');
}

function initialWords(settings: CheckSettings): string {
  const { initial, anyInitial, initialByKey } = settings;
  const model = modelFor(settings);
  const state = initial === undefined ? model.describeState(model.init(undefined)) : JSON.stringify(initial);
  const general = anyInitial === true ? 'in any state' : state;
  return `initially ${initialByKey === undefined ? general : `${JSON.stringify(initialByKey)} by key, otherwise ${general}`}`;
}
