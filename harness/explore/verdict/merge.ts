/** Joins the explorations of shards or lanes. A trial that none of them has made keeps the whole from being valid. */
import type { Ending, Exploration, Trial } from '../../../core/evidence/exploration.ts';
import { defined } from '../../../core/util/defined.ts';
import { maxOf, minOf } from '../../../core/util/extremes.ts';
import { groupBy } from '../../../core/util/group-by.ts';
import { seamName } from '../plan/index.ts';

/** `isOwn`: should one of these parts have made this trial? */
export function merged(
  [first, ...others]: readonly [Exploration, ...Exploration[]],
  isOwn: (trial: Trial) => boolean,
): Exploration {
  const parts = [first, ...others];
  const all = <Item>(of: (part: Exploration) => readonly Item[]): Item[] => [...new Set(parts.flatMap(of))];
  const distinct = <Item>(
    of: (part: Exploration) => readonly Item[] | undefined,
    keyOf: (item: Item) => string,
  ): Item[] => [...new Map(all((part) => of(part) ?? []).map((item) => [keyOf(item), item])).values()];
  const trials = [
    ...groupBy(
      all((part) => part.trials),
      ({ name }) => name,
    ),
  ].map(([, same]): Trial => {
    // Each part has learned for itself, so they may differ in what is due. The stricter one is right.
    const { leftOutBy, ...one } =
      same.find(({ tries }) => tries > 0) ??
      same.find(({ isRequired }) => isRequired) ??
      same.find((trial) => trial.leftOutBy !== 'shard' && trial.leftOutBy !== 'reduction') ??
      same.find((trial) => trial.leftOutBy === 'shard') ??
      (same[0] as Trial);
    const isOrphan = leftOutBy === 'shard' && !one.isOptional && isOwn(one);
    return {
      ...one,
      endings: [...new Set(same.flatMap(({ endings }) => endings))],
      ...(isOrphan
        ? { isRequired: true, why: 'the shard or lane that it belongs to did not make it' }
        : defined({ leftOutBy })),
    };
  });
  const position = ({ trial }: Ending): number => trials.findIndex(({ name }) => name === trial);
  const certaintyOf = ({ isConfirmed }: Ending): number => [undefined, false, true].indexOf(isConfirmed);
  const bestFirst = all((part) => part.endings).sort(
    (a, b) => certaintyOf(b) - certaintyOf(a) || position(a) - position(b),
  );
  const journeys = [
    ...groupBy(
      all((part) => part.journeys),
      ({ name }) => name,
    ),
  ].map(([name, same]) => ({
    name,
    effects: same[0]?.effects ?? [],
    ...defined({ passing: same[0]?.passing, reference: same[0]?.reference }),
    seams: [...new Map(same.flatMap(({ seams }) => seams).map((seam) => [seamName(seam), seam])).values()],
  }));
  return {
    ...first,
    ...(first.shards && {
      shards: { ...first.shards, made: all(({ shards }) => shards?.made ?? []).sort((a, b) => a - b) },
    }),
    journeys,
    trials,
    endings: [...groupBy(bestFirst, ({ id }) => id).values()].map((same) => ({
      ...(same[0] as Ending),
      foundAfterMs: minOf(same.map(({ foundAfterMs }) => foundAfterMs)),
    })),
    masks: all((part) => part.masks).sort(),
    notCompared: distinct(
      (part) => part.notCompared,
      ({ name }) => name,
    ),
    questions: distinct(
      (part) => part.questions,
      ({ name }) => name,
    ),
    crashes: distinct(
      (part) => part.crashes,
      ({ id }) => id,
    ),
    withdrawn: all((part) => part.withdrawn ?? []),
    ...(first.unused && {
      unused: first.unused.filter((text) => others.every(({ unused }) => unused?.includes(text))),
    }),
    needs: all((part) => part.needs ?? []),
    ...(first.ignored && { ignored: all((part) => part.ignored ?? []) }),
    ...(parts.some(({ isCutShort }) => isCutShort) && { isCutShort: true }),
    doubts: all((part) => part.doubts),
    notices: all((part) => part.notices),
    ...(others.length > 0 && !first.shards && { lanes: parts.length }),
    trialsMs: maxOf(parts.map(({ trialsMs }) => trialsMs)),
  };
}
