/** Tells an assertion that failed from any other error of the user's code. */
import type { AssertionError } from 'node:assert';
import { inspect, stripVTControlCharacters } from 'node:util';
import type { CheckOutcome } from '../../../../core/evidence/journeys.ts';
import { messageOf } from '../../../../core/util/message-of.ts';

const messageLengthMax = 1000;
const valueLengthMax = 200;
const framesMax = 8;
const foreignFrame = /node:internal|node_modules|[/\\]dist[/\\](?:chunks|harness)[/\\]|<anonymous>\)|\(index \d/;

/** By name, since node:assert, Chai and Vitest each have a class of their own. */
export function outcomeOf(error: unknown): Exclude<CheckOutcome, { is: 'held' }> {
  const { name, stack, generatedMessage } = Object(error) as Partial<AssertionError>;
  // node:assert appends its own comparison to the user's message.
  const said = generatedMessage === false ? messageOf(error).replace(/\n(?:\n|\S*\+ actual).*/s, '') : messageOf(error);
  const is = name === 'AssertionError' ? 'failed' : 'error';
  const text = stripVTControlCharacters(said)
    .trim()
    .replace(/\s*\n\s*/g, ' ');
  const frames = String(stack)
    .split('\n')
    .filter((line) => /^\s+at /.test(line) && !foreignFrame.test(line));
  // `2 == 1` says nothing without its place.
  const place = /([^/\\(\s]+:\d+):\d+\)?$/.exec(frames[0] ?? '')?.[1];
  const message =
    generatedMessage === true && place !== undefined
      ? `the assertion at ${place} fails (${text})`
      : is === 'failed' || name === undefined || name === 'Error'
        ? text
        : `${name}: ${text}`;
  const values = is === 'failed' && generatedMessage !== true ? valuesOf(error as AssertionError, text) : undefined;
  return { is, message: message.slice(0, messageLengthMax), stack: frames.slice(0, framesMax).join('\n'), ...values };
}

/** `assert.ok` compares nothing, and a message may have the values already. */
function valuesOf({ actual, expected, operator }: AssertionError, text: string): { values: string } | undefined {
  const options = { breakLength: Number.POSITIVE_INFINITY, maxArrayLength: 10, maxStringLength: 80, compact: true };
  const [got = '', wanted = ''] = [actual, expected].map((value) => inspect(value, options).slice(0, valueLengthMax));
  const isPlain = got === wanted || (operator === '==' && expected === true) || operator === 'fail';
  return isPlain || (text.includes(got) && text.includes(wanted))
    ? undefined
    : { values: `got ${got}, expected ${wanted}` };
}

export async function ask(check: () => unknown): Promise<CheckOutcome> {
  try {
    if ((await check()) !== false) return { is: 'held' };
    return { is: 'error', message: 'it returned false, but only assertions count: use assert.ok(…)' };
  } catch (error) {
    return outcomeOf(error);
  }
}
