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

it.each<[string, (t: RunContext) => Promise<unknown>]>([
  ['never reads the body', (t) => send(t, 'Pay')],
  ['only parses the body', async (t) => (await send(t, 'Pay')).json()],
  ['then only reads', (t) => send(t, 'Pay').then(() => t.fetch('/status'))],
])('takes errors in the last write for a mistake if the journey %s', async (_, run) => {
  const perform = performerOf(run, await answering('no such table'));
  expect((await perform(withoutFaults)).thrown?.message).toMatch(/no such table; if the journey expects that/);
});

it('does not expect an error that a retry gets past', async () => {
  const json = { query: 'mutation Pay { field }' };
  const pay = (t: RunContext) => t.fetch('/graphql', { method: 'POST', json, retry: true });
  const perform = performerOf(pay, await answering('db is gone', '', 'db is gone'));
  expect(await perform(withoutFaults)).toMatchObject({ ok: true, steps: [{ attempts: 2 }] });
  expect(await perform({ retries: false })).toMatchObject({ ok: false, steps: [{ outcome: 'no answer' }] });
});

it('lets a journey pass over the errors of a step that only prepares', async () => {
  const perform = performerOf((t) => send(t, 'SignUp').then(() => send(t, 'Pay')), await answering('it exists', ''));
  expect((await perform(withoutFaults)).ok).toBe(true);
});
