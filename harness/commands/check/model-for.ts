/** Finds the model for a check. */
import { type Model, modelNamed } from '../../../checkers/index.ts';
import type { CheckSettings } from './settings.ts';

export type ModelSettings = Pick<CheckSettings, 'model' | 'partition'>;

/**
 * Returns the model for the check. For `key-value` with all keys in one object, that is another model, whose state
 * contains the keys.
 */
export function modelFor({ model, partition }: ModelSettings): Model<unknown> {
  const name = partition === 'none' && model === 'key-value' ? 'key-value-store' : model;
  const found = modelNamed(name);
  if (found === undefined) throw new Error(`no model is called ${name}`);
  return partition === 'none' ? { ...found, partition: () => undefined } : found;
}
