/** The lines of code that a finding is about: where its request fails, and where the harmed effect is written. */
import type { CallSite } from '../../core/evidence/call-sites.ts';
import type { Exploration, Harmed, Seam, Trial } from '../../core/evidence/exploration.ts';
import { isSameSeam, stepAt } from './causes.ts';
import { writes } from './writes.ts';

export interface SeamSite extends CallSite {
  /** What this line sends. */
  readonly request: string;
  /** Further lines of its stack. The first may be that of a helper which many requests share. */
  readonly callers: readonly CallSite[];
}

export function sitesOf(trial: Trial, harmed: Harmed | undefined, { journeys }: Exploration): readonly SeamSite[] {
  const seams = journeys.find(({ name }) => name === trial.journey)?.seams ?? [];
  const aim = trial.failures[0]?.seam;
  // An outage under load has no seam.
  const failed = seams.find((seam) =>
    aim?.request === '' ? harmed && writes(seam, harmed.table) : aim && isSameSeam(seam, aim),
  );
  if (failed === undefined) return [];
  const step = stepAt(failed, seams);
  const ofStep = seams.filter((seam) => stepAt(seam, seams) === step);
  const writerOf = (table: string | undefined): Seam | undefined => {
    const writers = ofStep.filter((seam) => table !== undefined && writes(seam, table));
    // Of several, nothing tells which one is meant.
    return writers.length === 1 ? writers[0] : undefined;
  };
  // Some drivers send a COMMIT from a thread of their own.
  const alike = seams.filter(({ transaction }) => transaction !== undefined && transaction === failed.transaction);
  const own = [failed, ...alike.toReversed()].find((seam) => seam.sites?.[0] !== undefined);
  const writer = writerOf(harmed?.table) ?? receiverOf(failed, harmed, seams);
  const sites = [own, writer, writerOf(harmed?.left)].flatMap((seam) =>
    seam?.sites?.[0] === undefined ? [] : { ...seam.sites[0], request: seam.request, callers: seam.sites.slice(1) },
  );
  return sites.filter((site) => sites.find(({ file, line }) => file === site.file && line === site.line) === site);
}

/** The write with which the callee serves this call. A check of its key or its token belongs there. */
const receiverOf = ({ to, request }: Seam, harmed: Harmed | undefined, seams: readonly Seam[]): Seam | undefined =>
  seams.find((seam) => seam.during === `while ${to} serves ${request}` && harmed && writes(seam, harmed.table));
