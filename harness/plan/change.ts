/** `--changed`: which seams a change of the code touches. */
import { clients } from '../../nemesis/index.ts';
import type { Assignment, ChangedFiles } from './assignment.ts';
import { isDurable, objectsOf, type SeenSeam } from './seams.ts';
import type { Earlier } from './since.ts';
import { requestOf, stepsWith } from './steps.ts';

export interface CodeChange extends ChangedFiles {
  /** The changed lines and some around them, in lower case. */
  readonly text: string;
}

/**
 * Returns the function that marks the seams of a journey. `all`: those of all journeys. `earlier`: a request that it
 * lacks is new, or has another text.
 */
export function changeMarker(
  { text }: CodeChange,
  { reaches }: Assignment,
  all: readonly SeenSeam[],
  earlier?: Earlier,
): (seams: readonly SeenSeam[]) => readonly SeenSeam[] {
  const roles = new Set(all.filter(reaches).map(({ from }) => from));
  // A gate knows only some of the requests.
  const known = earlier?.change === undefined ? earlier?.journeys.flatMap(({ seams }) => seams) : undefined;
  const usual = new Set(
    known?.map(
      ({ from, to, request, shape }) => `${from}>${to} ${request.replace(/(?: \(poll\))?(?: #\d+)?$/, '')} ${shape}`,
    ),
  );
  const isNew = (seam: SeenSeam): boolean =>
    known !== undefined && seam.from !== clients && !usual.has(requestOf(seam));
  // Without a stack, it may pass there too.
  const isTouched = (seam: SeenSeam): boolean =>
    reaches(seam) || (seam.files === undefined && roles.has(seam.from)) || isNew(seam);
  const words = new Set(text.match(/\w+/g));
  // As a migration does. The name of an index or a constraint begins with that of its table.
  const isNamed = (table: string): boolean => words.has(table) || text.includes(`${table}_`);
  const isLikely = (seam: SeenSeam): boolean =>
    seam.record !== undefined &&
    seam.from !== clients &&
    isDurable(seam.record) &&
    objectsOf(seam).some((object) => isNamed(object.toLowerCase().replace(/^.*\./, '')));
  return (seams) => {
    const [touched, likely] = [stepsWith(seams, isTouched), stepsWith(seams, isLikely)];
    return seams.map((seam) =>
      touched.has(seam) ? { ...seam, change: 'touched' } : likely.has(seam) ? { ...seam, change: 'likely' } : seam,
    );
  };
}
