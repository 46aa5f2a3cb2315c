/** What the user is told about the fixtures and the parts of a command. */

import { nameOfPart } from '../../../checkers/effects/index.ts';
import type { Question } from '../../../core/evidence/exploration.ts';
import type { Gate } from './gate.ts';
import { isToStore } from './outline.ts';

const shownMax = 5;
/** Each needs about six runs of the whole command before its first trial. */
export const partsMax = 20;
/** An application calls these too. */
const backendProtocols: readonly string[] = ['smtp', 'amqp', 'kafka', 'nats'];

export const onlyStores =
  'calls only stores, and never your application; if it starts an application that is not in the compose file, give that command as --start, and let the test call $SEAMPROOF_URL';

/** It may be the application itself, and then no proxy sees what the real customer is told. */
export function questionOnStores(name: string, { surveyed }: Gate): Question | undefined {
  const requests = surveyed.map(({ request }) => request);
  const callsService = requests.some((one) => !isToStore(one) && !backendProtocols.includes(one.protocol ?? ''));
  // No customer sends mail by SMTP. The test's requests may then only read the mailbox.
  const sendsMail = requests.some(({ protocol }) => protocol === 'smtp');
  if ((callsService && !sendsMail) || !requests.some(isToStore)) return undefined;
  const key = `only-stores-of-${name}`;
  return { name: key, text: `${name} ${onlyStores}; if it only hands jobs to a worker, ignore ${key}` };
}

/** `unread`: the paths of `--read-back` that a clean-up keeps from being read. */
export function questionsOnParts(name: string, { parts }: Gate, unread: readonly string[]): readonly Question[] {
  const ofReads = {
    name: `reads-of-${name}`,
    text: `${unread.join(', ')} can't be read back, since ${name} cleans up; let it keep its data, or ignore reads-of-${name}`,
  };
  const ofRest = {
    name: `rest-of-${name}`,
    text: `only ${partsMax} of the ${parts} parts of ${name} are explored; name its tests with --test, or ignore rest-of-${name}`,
  };
  return [...(unread.length > 0 ? [ofReads] : []), ...(parts > partsMax ? [ofRest] : [])];
}

/** `hasWaited`: something has followed its first part. */
export function noticeOnFixtures(name: string, { fixtures, parts }: Gate, hasWaited: boolean): string | undefined {
  const shown = [...fixtures].slice(0, shownMax).join(', ') + (fixtures.size > shownMax ? ', …' : '');
  const clauses = [
    fixtures.size > 0 && `has fixtures, which get no faults and are not judged (${shown})`,
    parts > 1 && `deletes or prepares between its steps, so it is ${parts} journeys, up to ${nameOfPart(name, parts)}`,
    hasWaited && 'is judged before it cleans up, and nothing is read back there',
  ].filter(Boolean);
  return clauses.length === 0 ? undefined : `${name} ${clauses.join('; it ')}`;
}
