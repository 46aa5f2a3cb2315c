/** Gives seams that have no line one from the stacks that their services have logged or dumped. */
import type { ExploredJourney } from '../../../core/evidence/exploration.ts';
import type { CallSite } from '../../../core/evidence/index.ts';
import { seamName } from '../../plan/index.ts';
import { entriesOf, type Log } from './log.ts';

const sitesMax = 3;

const isSame = (one: CallSite | undefined, other: CallSite | undefined): boolean =>
  one?.file === other?.file && one?.line === other?.line;

export function withLoggedSites(journeys: readonly ExploredJourney[], log: Log): readonly ExploredJourney[] {
  const all = entriesOf(log, 'logged');
  // A line that other requests have too is a wrapper, or a later request has found the connection dead there.
  const specific = all.map(({ sites, ...entry }) => ({
    ...entry,
    sites: sites.filter((site) =>
      all.every((other) => other.kind === entry.kind || !other.sites.some((one) => isSame(one, site))),
    ),
  }));
  return journeys.map((journey) => ({
    ...journey,
    seams: journey.seams.map((seam) => {
      const stacks = specific.filter((one) => one.journey === journey.name && one.seam === seamName(seam));
      const sites = stacks[0]?.sites.slice(0, sitesMax) ?? [];
      const isAgreed = sites.length > 0 && stacks.every((one) => isSame(one.sites[0], sites[0]));
      return isAgreed && seam.sites === undefined ? { ...seam, sites } : seam;
    }),
  }));
}

/** They replace those from a log, which are less certain. */
export function withDumpedSites(journeys: readonly ExploredJourney[], log: Log): readonly ExploredJourney[] {
  const all = entriesOf(log, 'dumped');
  return journeys.map((journey) => ({
    ...journey,
    seams: journey.seams.map((seam) => {
      const dumped = all.find((one) => one.journey === journey.name && one.seam === seamName(seam));
      return dumped ? { ...seam, sites: dumped.sites } : seam;
    }),
  }));
}
