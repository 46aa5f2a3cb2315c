/** Errors of GraphQL that a journey expects, and those that only a fault brings. */
import { expect, it } from 'vitest';
import type { RunContext } from './definition.ts';
import { performerOf, serve } from './test-support/index.ts';

const withoutFaults = { isFaultFree: () => true };
const send = (t: RunContext, name: string) =>
  t.fetch('/graphql', { method: 'POST', json: { query: `mutation ${name} { field }` } });
const errorOf = async (t: RunContext) => ((await (await send(t, 'Pay')).json()) as { errors: unknown }).errors;

/** Each request gets the next of these errors, or data in place of an empty one. */
const answering = async (...messages: string[]) => [
  await serve('api-1', (_, response) => {
    const message = messages.shift();
    response.end(JSON.stringify(message ? { data: null, errors: [{ message }] } : { data: { field: 1 } }));
  }),
];

it('returns the errors that a run without faults has got, and ends the journey at others', async () => {
  const perform = performerOf(errorOf, await answering('card 41 is declined', 'card 97 is declined', 'db is gone'));
  const answered = { ok: true, steps: [{ outcome: 'ok', result: 'errors' }] };
  expect(await perform(withoutFaults)).toMatchObject({ ...answered, result: [{ message: 'card 41 is declined' }] });
  expect(await perform()).toMatchObject({ ...answered, result: [{ message: 'card 97 is declined' }] });
  expect(await perform()).toMatchObject({ ok: false, steps: [{ outcome: 'no answer' }], result: undefined });
});

it('takes errors in the last step for a mistake if the journey never looks at them', async () => {
  const perform = performerOf((t) => send(t, 'Pay'), await answering('no such field'));
  expect((await perform(withoutFaults)).thrown?.message).toMatch(/no such field; if it expects them, read the body/);
});

it('lets a journey pass over the errors of a step that only prepares', async () => {
  const perform = performerOf((t) => send(t, 'SignUp').then(() => send(t, 'Pay')), await answering('it exists', ''));
  expect((await perform(withoutFaults)).ok).toBe(true);
});
