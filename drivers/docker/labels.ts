/**
 * Every container, network and volume of a run has these labels. Clean-up searches only by label, because other
 * programs can use the same names.
 */
export const runLabel = 'seamproof.run';
export const nodeLabel = 'seamproof.node';
/** The label of the images that nodes are started from. Images stay after the run. */
export const imageLabel = 'seamproof.image';

export function labelsOf(runId: string, node?: string): Readonly<Record<string, string>> {
  return { [runLabel]: runId, ...(node === undefined ? {} : { [nodeLabel]: node }) };
}

/** The name that `docker ps` shows. */
export function nameOf(runId: string, part: string): string {
  return `seamproof-${runId.slice(0, 8)}-${part}`;
}
