/**
 * A start that has failed, with what the next command should do differently. `cli/system/next-command.ts` writes it.
 */
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';

export interface Correction {
  /** The process of the application that needs the variables. */
  readonly role?: string;
  readonly variables?: Readonly<Record<string, string>>;
  /** Services to take out of `--without`. */
  readonly needed?: readonly string[];
  /** Services that didn't start with the command of their Dockerfile, which may need the rest of its image. */
  readonly failed?: readonly string[];
  /** What was observed allows no other answer, so the run may use it without asking. */
  readonly isSure?: boolean;
  /** `commands`: for services of the compose file. `script`: one that calls the application over HTTP. */
  readonly lacks?: 'commands' | 'migrations' | 'script';
}

export class FailedStart extends InfrastructureError {
  readonly correction: Correction;

  constructor(message: string, advice: string | undefined, correction: Correction, options?: ErrorOptions) {
    super('deploy', message, advice, options);
    this.correction = correction;
  }
}

/** Other errors may wrap it. */
export function correctionIn(error: unknown): Correction | undefined {
  if (error instanceof FailedStart) return error.correction;
  return error instanceof InfrastructureError ? correctionIn(error.cause) : undefined;
}
