/** A mistake in the command line or the configuration. The command shows it without a stack trace and exits with 64. */

/** These codes never change, because scripts and documentation may rely on them. */
export const usageErrorCodes = [
  'unknown-flag',
  'unknown-command',
  'unknown-setting',
  'unknown-environment-variable',
  'unknown-name',
  'unknown-nemesis-option',
  'unknown-target-option',
  'invalid-arguments',
  'invalid-value',
  'given-twice',
  'conflicting-settings',
  'quorums-do-not-intersect',
  'config-file-not-found',
  'config-file-unreadable',
  'target-file-not-found',
  'target-file-unreadable',
  'definitions-unreadable',
  'library-missing',
  'run-not-found',
  'run-unreadable',
  'run-did-not-fail',
  'schedule-not-found',
  'schedule-unreadable',
  'unsupported-fault',
  'unsupported-workload',
  'run-too-short',
  'history-not-found',
  'history-unreadable',
  'node-too-old',
] as const;

/** The kind of a usage error, for programs. */
export type UsageErrorCode = (typeof usageErrorCodes)[number];

/** What happened, what was expected, and what to do. */
export interface UsageProblem {
  readonly code: UsageErrorCode;
  /** What happened, as one sentence without a full stop. */
  readonly happened: string;
  /** What was expected instead. */
  readonly expected?: string;
  /** What to do next. */
  readonly advice?: string;
}

/** A mistake in flags, settings or a user's files. The command exits with 64. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
  readonly problem: UsageProblem;

  constructor(problem: UsageProblem, options?: ErrorOptions) {
    super(problem.happened, options);
    this.problem = problem;
  }
}

/** Returns the text that the command prints. */
export function describeUsageError({ problem }: UsageError): string {
  const lines = [`harness: ${problem.happened} [${problem.code}]`];
  if (problem.expected !== undefined) lines.push(`  expected  ${problem.expected}`);
  if (problem.advice !== undefined) lines.push(`  try       ${problem.advice}`);
  return `${lines.join('\n')}\n`;
}
