/** Anthropic's API, with fixed answers. */
import { z } from 'zod';
import type { Dialect } from '../definition.ts';
import { answerFor, cannotImitate, jsonSchema, streamOf } from './answers.ts';
import { jsonRoutes, type Provider } from './provider.ts';

const dialect: Dialect = {
  provider: 'anthropic',
  errorOf: (status, message) => ({
    type: 'error',
    error: { type: status === 404 ? 'not_found_error' : 'invalid_request_error', message },
  }),
};
const route = jsonRoutes(dialect, 400);

const format = z.object({ schema: jsonSchema }).nullish();
const question = z.object({
  model: z.string().min(1),
  messages: z.array(z.unknown()).min(1),
  stream: z.boolean().nullish(),
  output_format: format,
  output_config: z.object({ format }).nullish(),
  tools: z.array(z.object({ name: z.string().optional(), input_schema: jsonSchema })).nullish(),
  tool_choice: z.object({ type: z.string(), name: z.string().optional() }).nullish(),
});

const answer = route(question, ({ model, stream, tools, tool_choice: choice, ...body }, { id }) => {
  const isForced = choice?.type === 'any' || choice?.type === 'tool';
  const forced = tools?.find(
    (one) => isForced && one.input_schema && (choice.type === 'any' || one.name === choice.name),
  );
  if (isForced && !forced) cannotImitate('a forced call of a tool that has no `input_schema` in `tools`');
  const text = answerFor(forced?.input_schema ?? (body.output_config?.format ?? body.output_format)?.schema);
  const empty = forced
    ? { type: 'tool_use', id: `toolu_${id}`, name: forced.name, input: {} }
    : { type: 'text', text: '' };
  const usage = { input_tokens: 10, output_tokens: 10 };
  const head = { id: `msg_${id}`, type: 'message', role: 'assistant', model, usage };
  const end = { stop_reason: forced ? 'tool_use' : 'end_turn', stop_sequence: null };
  if (!stream)
    return { ...head, ...end, content: [{ ...empty, ...(forced ? { input: JSON.parse(text) } : { text }) }] };
  const delta = forced ? { type: 'input_json_delta', partial_json: text } : { type: 'text_delta', text };
  return streamOf([
    { type: 'message_start', message: { ...head, ...end, stop_reason: null, content: [] } },
    { type: 'content_block_start', index: 0, content_block: empty },
    { type: 'content_block_delta', index: 0, delta },
    { type: 'content_block_stop', index: 0 },
    { type: 'message_delta', delta: end, usage },
    { type: 'message_stop' },
  ]);
});

export const anthropic: Provider = {
  hosts: ['api.anthropic.com'],
  packages: [
    '@anthropic-ai/sdk',
    'anthropic',
    '@ai-sdk/anthropic',
    '@langchain/anthropic',
    'langchain-anthropic',
    'anthropics/anthropic-sdk-go',
    'anthropic-java',
  ],
  keyVariables: /(?:^|_)(?:ANTHROPIC|CLAUDE)_+(?:API_?|AUTH_)?(?:KEY|TOKEN)$/i,
  placeholderKey: 'sk-ant-placeholder',
  baseUrl: { variables: ['ANTHROPIC_BASE_URL'], path: '' },
  standIn: () => ({
    dialect,
    routes: {
      'POST /v1/messages': answer,
      // Vercel's SDK reads the same variable, and expects it to end with /v1.
      'POST /messages': answer,
      'POST /v1/messages/count_tokens': route(question, () => ({ input_tokens: 10 })),
    },
  }),
};
