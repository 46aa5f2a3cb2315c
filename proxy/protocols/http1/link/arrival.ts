/** Reports when a message has arrived in full, or when it is too large to be kept any longer. */

/**
 * Must be well below the limit at which the proxy stops reading from a sender (`backlogLimitBytes`). Otherwise the
 * proxy would wait for bytes that it never reads.
 */
const largestKeptBytes = 8 * 1024 * 1024;

export interface Arrival {
  /**
   * Resolves to the number of bytes that have arrived by then. Makes its promise only when called, because few faults
   * need one.
   */
  bytes(): Promise<number>;
  /** Must be called with the number of bytes that have arrived so far. `isLast`: no more will follow. */
  received(bytes: number, isLast: boolean): void;
}

export function awaitArrival(): Arrival {
  let arrived: number | undefined;
  let resolve: ((bytes: number) => void) | undefined;
  return {
    bytes: () =>
      arrived === undefined
        ? new Promise((settle) => {
            resolve = settle;
          })
        : Promise.resolve(arrived),
    received: (total, isLast) => {
      if (arrived !== undefined || (!isLast && total < largestKeptBytes)) return;
      arrived = total;
      resolve?.(total);
    },
  };
}
