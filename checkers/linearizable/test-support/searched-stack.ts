import { type Model, models } from '../../models/index.ts';

const { collection: _shortcuts, ...rules } = models.stack;

/**
 * A stack as a user would write it. Only the general search can decide it, so tests of limits stay hard when a monitor
 * learns something new.
 */
export const searchedStack: Model<unknown> = rules;
