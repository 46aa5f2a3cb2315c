/** Works on whole explorations: judges a stored one again, and joins shards and lanes. */

export { merged } from './merge.ts';
export { canRejudge, rejudge, whyOutdated } from './rejudge.ts';
