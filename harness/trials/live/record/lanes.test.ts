import { expect, test } from 'vitest';
import { escapeOutput } from '../../../../reports/text/escape.ts';
import { laneMessageIn } from './lanes.ts';

test('a message of a lane survives the escapes of its terminal', () => {
  const message = { is: 'confirmed', ending: 'a', text: 'two\nlines, ##[error] and \u202e' };
  expect(laneMessageIn(escapeOutput(JSON.stringify(message)))).toEqual(message);
});

test.each(['', 'found, confirmed: a charge', 'null', '{"level":30}', '{"is":"confirmed"}'])(
  'what a target prints is no message: %j',
  (line) => expect(laneMessageIn(line)).toBeUndefined(),
);
