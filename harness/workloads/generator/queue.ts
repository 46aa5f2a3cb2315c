/**
 * A queue of times that never changes, as generators need it. Adding and removing don't copy the times that wait: the
 * oldest are in a list that begins with them, the newest in a list that begins with the last one. When the first list
 * ends, the second is turned around and takes its place.
 */
export interface Queue {
  readonly length: number;
  /** Empty only if the queue is. */
  readonly oldest: Link | undefined;
  readonly newest: Link | undefined;
}

interface Link {
  readonly time: number;
  readonly next: Link | undefined;
}

export const emptyQueue: Queue = { length: 0, oldest: undefined, newest: undefined };

export function enqueue({ length, oldest, newest }: Queue, time: number): Queue {
  return oldest === undefined
    ? { length: 1, oldest: { time, next: undefined }, newest: undefined }
    : { length: length + 1, oldest, newest: { time, next: newest } };
}

/** The queue without its oldest time. */
export function dequeue({ length, oldest, newest }: Queue): Queue {
  if (oldest?.next !== undefined) return { length: length - 1, oldest: oldest.next, newest };
  return newest === undefined ? emptyQueue : { length: length - 1, oldest: turned(newest), newest: undefined };
}

function turned(newest: Link): Link {
  let first: Link = { time: newest.time, next: undefined };
  for (let link = newest.next; link !== undefined; link = link.next) first = { time: link.time, next: first };
  return first;
}
