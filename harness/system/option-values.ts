import type { DeploymentOptions, Target } from './target.ts';

export type OptionValues = NonNullable<DeploymentOptions['targetOptions']>;

/** All of a target's own options: those that the user set, and the defaults of the others. */
export function optionValuesOf({ options = {} }: Pick<Target, 'options'>, given: OptionValues = {}): OptionValues {
  return { ...Object.fromEntries(Object.entries(options).map(([option, entry]) => [option, entry.default])), ...given };
}
