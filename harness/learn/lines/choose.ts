/** Chooses the frames to show. Which ones are mere wrappers is learned from all the requests of a system. */
import path from 'node:path';
import type { Frame } from './frames.ts';

export interface Sample {
  readonly role: string;
  /** The same for requests that differ only in their values. */
  readonly kind: string;
  /** The customer's request that it has followed. Absent: it is background. */
  readonly step?: string | undefined;
  readonly transaction?: string | undefined;
  readonly isCommit?: boolean;
  /** Innermost first. */
  readonly frames: readonly Frame[];
}

interface Use {
  readonly sample: Sample;
  /** The frames around it, and whether there are some inside it. Those of libraries count only for libraries. */
  readonly callers: string;
  readonly isInnermost: boolean;
}

const sitesMax = 3;
const narrowKindsMax = 4;

const placeOf = ({ file, line }: Pick<Frame, 'file' | 'line'>): string => `${file}:${line}`;

const packageOf = ({ file }: Frame): string =>
  /.*(?:node_modules|-packages)\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? file;

const kindsOf = (uses: readonly Use[]): string => [...new Set(uses.map(({ sample }) => sample.kind))].sort().join();

/**
 * `samples`: of all roles, since they may share code. The result has no frames for a request that has only wrappers.
 */
export function chooser(samples: readonly Sample[]): (sample: Sample) => readonly Frame[] {
  const uses = Map.groupBy(samples.flatMap(usesIn), ({ place }) => place);
  const wrappers = new Set(
    [...uses].flatMap(([place, some]) => (isHelper(some) || isEntry(some, samples) ? place : [])),
  );
  const isSpecific = (frame: Frame): boolean => !wrappers.has(placeOf(frame));
  const plumbing = plumbingIn(samples, isSpecific);
  const ofTransactions = Map.groupBy(samples, ({ transaction }) => transaction);

  function choose(sample: Sample): readonly Frame[] {
    const own = sample.frames.filter((frame) => !frame.isLibrary && isSpecific(frame));
    const [writer] = sample.frames;
    const ofLibraries = sample.frames.filter(
      (frame) =>
        frame.isLibrary &&
        !plumbing.has(path.posix.dirname(frame.file)) &&
        packageOf(frame) !== packageOf(writer as Frame),
    );
    // Such as the line that saves a session, by an INSERT at one step and by an UPDATE at the next.
    const isNarrow = (frame: Frame): boolean =>
      new Set(uses.get(placeOf(frame))?.map((one) => one.sample.kind)).size <= narrowKindsMax;
    const all =
      [own, ofLibraries.filter(isSpecific), ofLibraries.filter(isNarrow)].find(({ length }) => length > 0) ?? [];
    const distinct = [...new Map(all.map((frame) => [placeOf(frame), frame])).values()];
    const first = sample.isCommit ? nearestToStatements(sample, distinct) : 0;
    return distinct.slice(first, first + sitesMax);
  }

  /** The COMMIT itself may be in a helper that only one transaction has used. */
  function nearestToStatements({ transaction }: Sample, frames: readonly Frame[]): number {
    const statements = (transaction === undefined ? [] : (ofTransactions.get(transaction) ?? []))
      .filter(({ isCommit }) => !isCommit)
      .flatMap((one) => choose(one).slice(0, 1));
    const distances = frames.map(({ file, line }) =>
      Math.min(...statements.map((one) => (one.file === file ? Math.abs(one.line - line) : Number.POSITIVE_INFINITY))),
    );
    return Math.max(0, distances.indexOf(Math.min(...distances)));
  }

  return choose;
}

function usesIn(sample: Sample): readonly (Use & { readonly place: string })[] {
  const own = sample.frames.filter(({ isLibrary }) => !isLibrary);
  const usesOf = (frames: readonly Frame[], isLibrary: boolean) => {
    const places = frames.map(placeOf);
    const all = `${places.join('\n')}\n`;
    let end = 0;
    return places.flatMap((place, at) => {
      end += place.length + 1;
      // A callback may be on the line that passes it on.
      return frames[at]?.isLibrary === isLibrary && places.lastIndexOf(place) === at
        ? { place, sample, callers: all.slice(end), isInnermost: at === 0 }
        : [];
    });
  };
  return [...usesOf(own, false), ...usesOf(sample.frames, true)];
}

/** What it sends depends on who calls it, as with a `query()` of the application's own. */
function isHelper(uses: readonly Use[]): boolean {
  const groups = [...Map.groupBy(uses, ({ callers }) => callers)].map(([callers, some]) => ({
    callers,
    kinds: kindsOf(some),
  }));
  // A stack may only have been cut earlier.
  return groups.some((one) =>
    groups.some(
      ({ callers, kinds }) =>
        kinds !== one.kinds && !callers.startsWith(one.callers) && !one.callers.startsWith(callers),
    ),
  );
}

/** Everything passes it on its way in, as with a middleware, or the line that starts the server. */
function isEntry(uses: readonly Use[], samples: readonly Sample[]): boolean {
  const bySteps = [...Map.groupBy(uses, ({ sample }) => sample.step)].filter(([step]) => step !== undefined);
  const passing = new Set(uses.map(({ sample }) => sample));
  if (new Set(bySteps.map(([, some]) => kindsOf(some))).size > 1) return true;
  const role = uses[0]?.sample.role;
  const isTransaction = uses.every(({ sample }) => sample.transaction !== undefined);
  const isMixed = uses.some(({ isInnermost }) => isInnermost) && uses.some(({ isInnermost }) => !isInnermost);
  return (
    isMixed &&
    !isTransaction &&
    samples.every((one) => one.role !== role || !one.step || !one.frames[0] || passing.has(one))
  );
}

/** The folders of libraries that are only wrappers for most requests which pass them, as those of an ORM are. */
function plumbingIn(samples: readonly Sample[], isSpecific: (frame: Frame) => boolean): ReadonlySet<string> {
  const passes = samples.flatMap(({ kind, frames }) =>
    frames.map((frame) => ({ kind, folder: path.posix.dirname(frame.file), isSpecific: isSpecific(frame) })),
  );
  const count = (some: readonly { readonly kind: string }[]): number => new Set(some.map(({ kind }) => kind)).size;
  return new Set(
    [...Map.groupBy(passes, ({ folder }) => folder)].flatMap(([folder, some]) =>
      2 * count(some.filter((one) => one.isSpecific)) < count(some) ? folder : [],
    ),
  );
}
