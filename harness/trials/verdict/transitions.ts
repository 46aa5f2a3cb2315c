/** What may follow in the log of one lane. The functions that read it rely on this, so a breach must end the run. */
import assert from 'node:assert';
import { entriesOf, type Fact, type Log } from './log.ts';

export function assertFollows(lane: Log, fact: Fact): void {
  const attempts = entriesOf(lane, 'attempted');
  const last = attempts.length;
  assert((lane.length === 0) === (fact.is === 'began'), 'a lane begins once, with its settings');
  if (fact.is === 'attempted') {
    assert(entriesOf(lane, 'learned').length === 1, 'no attempt can be judged before the baseline is learned');
    assert(fact.attempt === last + 1, `attempt ${fact.attempt} follows attempt ${last}`);
  } else if (fact.is === 'observed') {
    assert(attempts[fact.attempt - 1]?.trial === fact.trial, `attempt ${fact.attempt} was not one at ${fact.trial}`);
  } else if (fact.is === 'tried') {
    const since = lane.slice(lane.findLastIndex(({ is }) => is === 'tried' || is === 'checked') + 1);
    const isAttempted = entriesOf(since, 'attempted').some(({ trial }) => trial === fact.trial);
    assert(isAttempted, `${fact.trial} was tried without an attempt`);
  } else if (fact.is === 'checked' && fact.again !== undefined) {
    const first = 'of' in fact.check ? fact.check.of : undefined;
    const isRepetition = first && fact.again > first.attempt && attempts[fact.again - 1]?.trial === first.trial;
    assert(isRepetition, `attempt ${fact.again} is no repetition of attempt ${first?.attempt}`);
  }
}
