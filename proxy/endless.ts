/**
 * A response that a fault loses may never end, such as that of a subscription. Its caller must not wait for ever in
 * silence: once the response has paused, or has gone on for long, the proxy ends the connection without the rest.
 */
const pauseMs = 2000;
const pausesMax = 5;

/**
 * `bytes` returns how much of the response has arrived, or `undefined` if it is over. `wait` sets a timer of the
 * connection.
 */
export function endIfEndless(
  bytes: () => number | undefined,
  wait: (milliseconds: number) => Promise<void>,
  end: () => void,
  pausesLeft = pausesMax,
): void {
  const before = bytes();
  void wait(pauseMs).then(() => {
    const now = bytes();
    if (now === undefined) return;
    if (now === before || pausesLeft === 1) end();
    else endIfEndless(bytes, wait, end, pausesLeft - 1);
  });
}
