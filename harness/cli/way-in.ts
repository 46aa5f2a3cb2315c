/** Where a newcomer begins. The help, `harness init` and `harness` without a command all say the same. */

/** `flags` go before the command of the customer. */
export const firstCommand = (flags: readonly string[] = []): string =>
  ['harness test', ...flags, '-- sh order.sh'].join(' ');

/** `line`: the first command, as the reader should type it. */
export const wayIn = (line = firstCommand()): readonly string[] => [
  'Begin in your repository, with a script or a test that plays one customer:',
  '',
  `  ${line}`,
  '',
  "Use `harness explore` instead if your tests can't run concurrently, or to find races.",
];
