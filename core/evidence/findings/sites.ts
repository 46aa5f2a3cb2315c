/** The lines of code that a finding is about: where its request fails, and where the harmed effect is written. */
import type { CallSite } from '../call-sites.ts';
import type { Exploration, Harmed, Seam, Trial } from '../exploration.ts';
import { isSameSeam, stepAt } from './causes.ts';

export interface SeamSite extends CallSite {
  /** What this line sends. */
  readonly request: string;
  /** Further lines of its stack. The first may be that of a helper which many requests share. */
  readonly callers: readonly CallSite[];
}

/** A table may be named with its store or schema, and that of a stand-in is its host and path. */
export function writes({ to, request }: Seam, table: string): boolean {
  const path = table.startsWith(`${to}/`) ? table.slice(to.length) : undefined;
  if (path === '/mails') return /^(?:DATA|POST)\b/.test(request);
  const [verb = '', object = ''] = request.split(' ');
  if (/^(?:SELECT|GET|COMMIT)/.test(verb)) return false;
  return object === path || object === table || ['/', '.'].some((joint) => table.endsWith(joint + object));
}

export function sitesOf(trial: Trial, harmed: Harmed | undefined, { journeys }: Exploration): readonly SeamSite[] {
  const seams = journeys.find(({ name }) => name === trial.journey)?.seams ?? [];
  const failed = seams.find((seam) => trial.failures[0] && isSameSeam(seam, trial.failures[0].seam));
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
  const sites = [own, writerOf(harmed?.table), writerOf(harmed?.left)].flatMap((seam) =>
    seam?.sites?.[0] === undefined ? [] : { ...seam.sites[0], request: seam.request, callers: seam.sites.slice(1) },
  );
  return sites.filter((site) => sites.find(({ file, line }) => file === site.file && line === site.line) === site);
}
