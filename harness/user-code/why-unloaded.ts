import { messageOf } from '../../core/util/message-of.ts';

/** Why a file could not be loaded, in one line. A mistake in its syntax has its place on a line of its own. */
export function whyUnloaded(error: unknown): string {
  const [reason = '', place = ''] = messageOf(error).split('\n');
  return /:\d+:\d+/.test(place) ? `${reason.trim()} (${place.trim()})` : reason;
}
