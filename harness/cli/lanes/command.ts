/** What a command that has lanes does before its run: as the first lane, or as a further one. */
import { UsageError } from '../../config/index.ts';
import type { Arguments, CommandContext } from '../command.ts';

const lanesMax = 32;
/** For the command that this one runs again in namespaces, so that a budget counts from here. */
const beganVariable = 'SEAMPROOF_BEGAN_AT';

/** `undefined`: the user has left it open. */
export function lanesWanted(args: Arguments): number | undefined {
  const lanes = args['lanes'] === undefined ? undefined : Number(args['lanes']);
  if (lanes === undefined || (Number.isInteger(lanes) && lanes >= 1 && lanes <= lanesMax)) return lanes;
  const happened = `--lanes is ${String(args['lanes'])}`;
  throw new UsageError({ code: 'invalid-value', happened, expected: `1 to ${lanesMax}` });
}

/** `beganAt`: when the user gave the command, in milliseconds since 1970. */
export function withBeginning(context: CommandContext): CommandContext & { readonly beganAt: number } {
  const beganAt = Number(context.environment[beganVariable] ?? Date.now());
  const runAgain: typeof context.runAgain = (how) =>
    context.runAgain({ ...how, environment: { ...how.environment, [beganVariable]: String(beganAt) } });
  return { ...context, runAgain, beganAt };
}

/** The first lane holds the input of the others open. A second signal would cut their clean-up short. */
export function endWithFirstLane({ io }: CommandContext): void {
  process.stdin
    .once('end', () => io.signal.aborted || process.kill(process.pid, 'SIGTERM'))
    .resume()
    .unref();
}
