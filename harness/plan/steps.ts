/**
 * The step as the unit of doing less. Its trials may stand for those of the same step in other tests, and a change of
 * the code touches it as a whole: what a failure leaves behind depends on all that its step writes.
 */

import { digestOf } from '../../checkers/effects/index.ts';
import { isRead } from '../../core/evidence/steps.ts';
import { clients } from '../../nemesis/index.ts';
import { type SeenSeam, stepOf } from './seams.ts';

/**
 * By the customer's request: it, and what the services send while they serve it. Any other request is a step of its
 * own, since timing decides which of the customer's it follows.
 */
export function stepsIn(seams: readonly SeenSeam[]): ReadonlyMap<SeenSeam, readonly SeenSeam[]> {
  const steps = new Map<SeenSeam, SeenSeam[]>();
  for (const seam of seams) {
    const at = seam.record?.receivedAt;
    const serving = [...steps].filter(
      ([head, members]) =>
        head.from === clients &&
        (at === undefined ? head === stepOf(seam, seams) : at <= (head.record?.endedAt ?? 0)) &&
        members.some(({ to }) => to === seam.from),
    );
    // A browser loads pages and data beside its write.
    const [, members] = serving.findLast(([head]) => !isRead(head.name)) ?? serving.at(-1) ?? [];
    if (members === undefined) steps.set(seam, [seam]);
    else members.push(seam);
  }
  return steps;
}

/** Its link, its name, and its text without values. */
export const requestOf = ({ from, to, name, view }: SeenSeam): string => `${from}>${to} ${name} ${view?.shape}`;

const callSiteOf = (seam: SeenSeam): string =>
  [requestOf(seam), ...(seam.sites ?? []).map(({ file, line }) => `${file}:${line}`)].join(' ');

/** A path may have the name of a product in it, and lines tell its handler. But one handler may serve several verbs. */
const routeOf = (name: string): string =>
  isRead(name) ? (name.split(' ')[0] ?? name) : name.replace(/(?<=\/[^/]+)\/[^/]+(?=\/)/g, '/*');

/** The same for steps that send the same requests from the same lines, each once or several times. */
export function kindOfStep([head, ...others]: readonly SeenSeam[]): string {
  const { from, to, name, record, view } = head as SeenSeam;
  const isLocated = others.length > 0 && others.every(({ sites }) => sites?.some(({ isLibrary }) => !isLibrary));
  const asked = from !== clients ? callSiteOf(head as SeenSeam) : `${to} ${isLocated ? routeOf(name) : name}`;
  const sent = [...Map.groupBy(others, callSiteOf)].map(([site, { length }]) => `${site} ${length > 1}`).sort();
  const isKeyed = view?.idempotencyKey !== undefined;
  return digestOf(JSON.stringify([asked, record?.status, isKeyed, head?.change === 'touched', sent]));
}

export function withPlaces(seams: readonly SeenSeam[]): readonly SeenSeam[] {
  const places = new Map(
    [...stepsIn(seams).values()].flatMap((step) => {
      const kind = kindOfStep(step);
      return step.map((seam, at) => {
        const isAgain = step.slice(0, at).some((one) => callSiteOf(one) === callSiteOf(seam));
        return [seam, digestOf(at === 0 ? kind : `${kind} ${callSiteOf(seam)} ${isAgain}`)] as const;
      });
    }),
  );
  return seams.map((seam) => ({ ...seam, place: places.get(seam) ?? '' }));
}

/** All seams of the steps that have such a seam, and the later work that their writes may have handed over. */
export function stepsWith(seams: readonly SeenSeam[], has: (seam: SeenSeam) => boolean): ReadonlySet<SeenSeam> {
  const steps = [...stepsIn(seams)];
  const causes = steps.flatMap(([head]) => (head.from !== clients && has(head) ? (stepOf(head, seams) ?? []) : []));
  const chosen = steps.filter(([head, members]) => members.some(has) || causes.includes(head));
  const [first] = chosen.find(([head]) => head.from !== clients || !isRead(head.name)) ?? [];
  const later = steps.filter(([head]) => first && head.from !== clients && seams.indexOf(head) > seams.indexOf(first));
  return new Set([...chosen, ...later].flatMap(([, members]) => members));
}
