/** Alone, because an exploration asks the `checkAll` of every journey that it is given. */
export { freshKey } from './others.ts';
