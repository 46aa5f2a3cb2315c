/** Each provider, as its official SDK for Node.js sees it. */

import Anthropic from '@anthropic-ai/sdk';
import sendgrid from '@sendgrid/mail';
import OpenAI from 'openai';
import { ServerClient } from 'postmark';
import { Resend } from 'resend';
import { expect, it } from 'vitest';
import { tablesOfCalls } from '../../../learn/effects/changes.ts';
import { allRows } from '../../stores/pages.ts';
import { openStandIn } from '../test-support/open.ts';
import { providerStandIn } from './index.ts';

async function open(name: string) {
  const opened = await openStandIn('api.example', providerStandIn(name));
  const effects = () =>
    tablesOfCalls(opened.calls).flatMap((table) =>
      [...allRows(table).values()].map((row) => [table.kind, ...Object.values(row)].join(' ')),
    );
  return { ...opened, effects };
}

const mail = { from: 'Shop <shop@shop.example>', to: 'Ann <ann@mail.example>', subject: 'Hello', text: 'Hi' };
const sent = 'mail ann@mail.example Hello';

it('Resend sends a mail once for each key', async () => {
  const { url, effects } = await open('resend');
  const { emails, batch, domains } = new Resend('re_1', { baseUrl: url });
  const send = (to: string) => emails.send({ ...mail, to }, { idempotencyKey: 'order-1' });
  expect((await send('nobody')).error).toMatchObject({ name: 'validation_error', statusCode: 422 });
  expect((await send(mail.to)).data).toEqual((await send(mail.to)).data);
  expect((await send('bob@mail.example')).error).toMatchObject({ name: 'invalid_idempotent_request' });
  expect((await domains.list()).error).toMatchObject({ name: 'not_found' });
  expect(effects()).toEqual([sent]);
  await batch.send([mail, mail]);
  expect(effects()).toEqual([sent, sent, sent]);
});

it('SendGrid sends a mail to each recipient', async () => {
  const { url, effects } = await open('sendgrid');
  sendgrid.setApiKey('SG.1');
  Reflect.get(sendgrid, 'client').setDefaultRequest({ baseUrl: url, proxy: false });
  expect((await sendgrid.send({ ...mail, bcc: 'bob@mail.example' }))[0].statusCode).toBe(202);
  await expect(sendgrid.send({ ...mail, to: 'nobody' })).rejects.toMatchObject({
    code: 400,
    response: { body: { errors: [{ message: expect.stringContaining('to.0.email') }] } },
  });
  expect(effects()).toEqual([sent, 'mail bob@mail.example Hello']);
});

it('Postmark sends a mail, also by a template', async () => {
  const { host, port, effects } = await open('postmark');
  const client = new ServerClient('1', { useHttps: false, requestHost: `${host}:${port}` });
  const ends = { From: mail.from, To: mail.to };
  expect(await client.sendEmail({ ...ends, Subject: 'Hello' })).toMatchObject({ ErrorCode: 0 });
  await client.sendEmailWithTemplate({ ...ends, TemplateAlias: 'welcome', TemplateModel: {} });
  await expect(client.sendEmail({ From: mail.from, Subject: '' })).rejects.toMatchObject({
    code: 300,
    statusCode: 422,
  });
  expect(effects()).toEqual([sent, 'mail ann@mail.example template welcome']);
});

const question = { model: 'any', max_tokens: 9, messages: [{ role: 'user' as const, content: 'Hi' }] };
const answer = expect.stringContaining('fixed answer');
const schema = {
  type: 'object' as const,
  properties: { tags: { type: 'array', items: { $ref: '#/$defs/tag' } } },
  $defs: { tag: { enum: ['tea'] } },
};

it('OpenAI answers, also in a stream and in a given shape, and that is no effect', async () => {
  const { url, effects } = await open('openai');
  const { chat, responses, embeddings } = new OpenAI({ apiKey: '1', baseURL: `${url}/v1` });
  expect((await chat.completions.create(question)).choices[0]?.message.content).toEqual(answer);
  expect(await chat.completions.stream(question).finalContent()).toEqual(answer);
  const text = { format: { type: 'json_schema' as const, name: 'tags', schema } };
  expect((await responses.create({ model: 'any', input: 'Hi', text })).output_text).toBe('{"tags":["tea"]}');
  const { output } = await responses.stream({ model: 'any', input: 'Hi' }).finalResponse();
  expect(output).toMatchObject([{ content: [{ text: answer }] }]);
  expect((await embeddings.create({ model: 'any', input: 'Hi', dimensions: 2 })).data[0]?.embedding).toEqual([1, 0]);
  await expect(chat.completions.create({ ...question, messages: [] })).rejects.toMatchObject({
    status: 400,
    type: 'invalid_request_error',
  });
  expect(effects()).toEqual([]);
});

it('OpenAI calls the function that a request forces, and reports what it cannot imitate', async () => {
  const mistakes: unknown[] = [];
  const { url } = await openStandIn('api.example', providerStandIn('openai'), {
    onMistake: (one) => mistakes.push(one),
  });
  const { chat, responses } = new OpenAI({ apiKey: '1', baseURL: `${url}/v1`, maxRetries: 0 });
  const tools = ['a', 'b'].map((name) => ({ type: 'function' as const, name, parameters: schema, strict: true }));
  const second = { type: 'function' as const, name: 'b' };
  const callOf = (name: string) => [{ type: 'function_call', name, arguments: '{"tags":["tea"]}' }];
  expect((await responses.create({ tools })).output).toMatchObject([{ type: 'message' }]);
  expect((await responses.create({ tools, tool_choice: 'required' })).output).toMatchObject(callOf('a'));
  expect((await responses.stream({ tools, tool_choice: second }).finalResponse()).output).toMatchObject(callOf('b'));
  const allowed = await responses.create({
    tools,
    tool_choice: { type: 'allowed_tools', mode: 'required', tools: [second] },
  });
  expect(allowed.output).toMatchObject(callOf('b'));
  const nested = { type: 'function' as const, function: { name: 'b' } };
  const { choices } = await chat.completions.create({ ...question, n: 2, tools: [nested], tool_choice: nested });
  expect(choices).toMatchObject([0, 1].map((index) => ({ index, message: { tool_calls: [nested] } })));
  await expect(responses.create({ tools: [{ type: 'web_search' }], tool_choice: 'required' })).rejects.toThrow(
    /imitate/,
  );
  expect(mistakes).toHaveLength(1);
});

it('Anthropic answers, also in a stream and with a tool, and that is no effect', async () => {
  const { url, effects } = await open('anthropic');
  const { messages } = new Anthropic({ apiKey: '1', baseURL: url });
  expect((await messages.create(question)).content).toMatchObject([{ text: answer }]);
  expect(await messages.stream(question).finalText()).toEqual(answer);
  const stream = messages.stream({
    ...question,
    tools: [{ name: 'tag', input_schema: schema }],
    tool_choice: { type: 'any' },
  });
  expect((await stream.finalMessage()).content).toMatchObject([{ name: 'tag', input: { tags: ['tea'] } }]);
  await expect(messages.create({ ...question, messages: [] })).rejects.toMatchObject({
    status: 400,
    error: { error: { type: 'invalid_request_error' } },
  });
  expect(effects()).toEqual([]);
});

it('refuses a provider that it lacks, and names the others', () =>
  expect(() => providerStandIn('resent')).toThrow(/postmark/));
