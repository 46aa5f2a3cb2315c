/** The seams of Redis' scripts, from the bytes of their commands to the trials that flags select. */
import { hash } from 'node:crypto';
import { expect, it } from 'vitest';
import { RequestNames } from '../../checkers/effects/index.ts';
import type { FaultPlane, RequestView } from '../../core/contracts/links.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import { createReader } from '../../proxy/protocols/redis/index.ts';
import { Background } from '../workloads/journeys/quiet/background.ts';
import type { ExploreOptions } from './options.ts';
import { trialsAt } from './plan.ts';
import { objectsOf, SeamWatch, type SeenSeam, withAliasesOfScripts } from './seams.ts';
import { select } from './selection.ts';

const asText = (script: string): string => `EVAL ${script} 1 jobs`;
const asDigest = (script: string): string => `EVALSHA ${hash('sha1', script)} 1 jobs`;
const nameOf = (script: string): string => `EVAL jobs (sha1:${hash('sha1', script).slice(0, 8)})`;

/** A command is answered with 1, unless a reply follows it. */
function seamsOf(steps: readonly (string | readonly string[])[], names = new RequestNames()): readonly SeenSeam[] {
  const rules: Parameters<FaultPlane['addRule']>[0][] = [];
  const listeners: ((record: TrafficRecord) => void)[] = [];
  const plane = { addRule: rules.push.bind(rules), onTraffic: listeners.push.bind(listeners) } as never;
  const background = new Background(String, []);
  background.stopLearning([]);
  let now = 0;
  const options = { plane, background, now: () => now, roleOf: String, isSparing: () => false, steady: names.steady };
  const watch = new SeamWatch(options);
  const reader = createReader({ connection: 1 });
  for (const [command = '', reply = ':1'] of steps.map((step) => [step].flat())) {
    const words = command.split(' ');
    const sent = `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;
    const edge = { from: 'worker', to: 'cache' };
    const head = { ...reader.fromCaller(Buffer.from(sent))?.[0]?.request, protocol: 'redis', receivedAt: ++now };
    const answer = reader.fromCallee(Buffer.from(`${reply}\r\n`))?.[0]?.answer;
    rules[0]?.decide({ ...head, edge } as RequestView);
    listeners[0]?.({ ...head, ...edge, ...answer } as unknown as TrafficRecord);
  }
  return watch.seen;
}

const requestsOf = (...given: Parameters<typeof seamsOf>): readonly string[] =>
  seamsOf(...given).map(({ request }) => request);

it('has one seam for a script, however it is sent, and another for each other script on its key', () => {
  const expected = [nameOf('take'), nameOf('finish'), `${nameOf('take')} #2`];
  expect(requestsOf(['take', 'finish', 'take'].map(asText))).toEqual(expected);
  expect(requestsOf(['take', 'finish', 'take'].map(asDigest))).toEqual(expected);
});

it('does not count a digest that Redis did not know', () => {
  expect(requestsOf([[asDigest('take'), '-NOSCRIPT'], asText('take')])).toEqual([nameOf('take')]);
});

it('names a script by its key alone if its text differs for each customer', () => {
  const names = new RequestNames();
  names.run = 'warm-up';
  seamsOf(['take', 'pay(1)'].map(asText), names);
  names.run = 'without faults';
  expect(requestsOf(['take', 'pay(2)'].map(asText), names)).toEqual([nameOf('take'), 'EVAL jobs']);
  const ofLane = new RequestNames();
  ofLane.adopt(names.lessons);
  expect(requestsOf([asText('pay(3)')], ofLane)).toEqual(['EVAL jobs']);
});

it('takes no SHA-1 for a key', () => {
  expect(seamsOf([asText('take'), 'EVAL take 0']).map(objectsOf)).toEqual([['jobs'], []]);
});

const seams = seamsOf(['take', 'finish'].map(asDigest));
const prefix = 'buy: lost-response worker>cache';

it.each([
  [`${prefix} ${nameOf('finish')}`, ['finish']],
  [`${prefix} EVAL jobs`, ['take']],
  [`${prefix} EVALSHA jobs #2`, ['finish']],
  ['lost-response worker>cache EVALSHA jobs', ['take', 'finish']],
])('--only %j selects %j', (pattern, scripts) => {
  const options = { only: [pattern], skip: [] } as unknown as ExploreOptions;
  const chosen = trialsAt('buy', seams, () => 1).filter((trial) => select(trial, options, []).isRequired);
  expect(chosen.map(({ name }) => name)).toEqual(scripts.map((script) => `${prefix} ${nameOf(script)}`));
});

it('numbers the scripts of a key in the alias of a pause or a race', () => {
  expect(withAliasesOfScripts(`buy: pause-leader worker>cache ${nameOf('finish')}`, seams)).toBe(
    'buy: pause-leader worker>cache EVAL jobs #2',
  );
});
