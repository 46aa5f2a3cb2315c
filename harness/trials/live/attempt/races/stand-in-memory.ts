/**
 * Finds a handler of a stand-in that remembers a run which a restore has undone. The harness can't restore the user's
 * variables. So after a counter is set back, such a handler may answer that order 1001 is paid already. The
 * application then charges nobody in any later run, and a lost refund would go unseen.
 */
import type { StandInCall } from '../../../../../core/contracts/stand-ins.ts';
import { tableOfCall } from '../../../../learn/index.ts';

const routeOf = ({ standIn, method, path }: StandInCall): string => `${method} ${tableOfCall(standIn, path)}`;

/** Without the strings and numbers of its JSON, since ids and times differ in each run. */
function answerOf({ status, responseBody }: StandInCall): string {
  const blanked = (_name: string, value: unknown): unknown =>
    typeof value === 'string' || typeof value === 'number' ? 0 : value;
  try {
    return `${status} ${JSON.stringify(JSON.parse(responseBody), blanked)}`;
  } catch {
    return String(status);
  }
}

const effectsAt = (standIn: string, calls: readonly StandInCall[]): number =>
  calls.filter((call) => call.isEffect && call.standIn === standIn).length;

/**
 * Takes the calls of two runs in the same order, with a restore between them. Returns a route that has answered
 * differently, at a stand-in that had fewer effects the second time. Fewer effects alone prove nothing, because the
 * application may have cached a token.
 */
export function rememberingRoute(first: readonly StandInCall[], second: readonly StandInCall[]): string | undefined {
  const earlier = Map.groupBy(first, routeOf);
  for (const [route, [call]] of Map.groupBy(second, routeOf)) {
    const [before] = earlier.get(route) ?? [];
    if (call === undefined || before === undefined || answerOf(call) === answerOf(before)) continue;
    if (effectsAt(call.standIn, second) < effectsAt(call.standIn, first)) return route;
  }
  return undefined;
}
