/**
 * Draws a random pair again if one of its faults had no effect. It needs only the schedule, so a replay does the same.
 */
import type { FaultRecord } from '../../../../core/evidence/index.ts';
import { idInDraw, isPairProven, pairOf } from '../../../../core/evidence/pairs.ts';
import { pairOptions } from '../../../../nemesis/faults/random-pair.ts';
import type { PlannedFault } from '../../../../nemesis/index.ts';
import { readOptions } from '../../../../nemesis/options.ts';

const drawsMax = 3;
/** These need no request themselves, so any may fail beside them. */
const plainPartners: readonly string[] = ['pause', 'kill'];

/** `inject` gets one pair, whose times count from now. It adds what it has injected to `records`. */
export async function redrawPairs(
  planned: readonly PlannedFault[],
  records: readonly FaultRecord[],
  inject: (pair: readonly PlannedFault[]) => Promise<void>,
): Promise<void> {
  const pairs = [...Map.groupBy(planned, pairOf)].flatMap(([name, [request, partner]]) =>
    name && request?.pick && partner && records.some((one) => pairOf(one) === name) ? { name, request, partner } : [],
  );
  for (const { name, request, partner } of pairs) {
    const { windowMs } = readOptions(request, pairOptions);
    const other = pairs.find(
      (one) =>
        isPairProven(one.name, records) &&
        (plainPartners.includes(partner.nemesis) || one.partner.nemesis === partner.nemesis),
    );
    for (let draw = 2; draw <= drawsMax && !isPairProven(name, records); draw += 1) {
      // The partner may have kept the request from coming, so that gets a head start. In the end, another takes its
      // place.
      const leadMs = (draw - 1) * windowMs;
      const picked = draw === drawsMax && other !== undefined ? other.request : request;
      await inject([
        {
          ...picked,
          id: idInDraw(request, draw),
          atMs: 0,
          options: { ...request.options, windowMs: leadMs + windowMs },
        },
        { ...partner, id: idInDraw(partner, draw), atMs: leadMs + partner.atMs - request.atMs },
      ]);
    }
    // The run can't be valid any more.
    if (!isPairProven(name, records)) return;
  }
}
