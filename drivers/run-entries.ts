/** Names of what drivers leave or look for in the directory of a run. */
export const journalFileName = 'journal.jsonl';

/**
 * Directory inside a run's directory that holds the run's control: a second run to compare it with, which has its own
 * journal.
 */
export const controlDirectoryName = 'control';
