/** OpenAI's API, with fixed answers. */
import { z } from 'zod';
import type { Dialect } from '../definition.ts';
import { answerFor, cannotImitate, jsonSchema, streamOf } from './answers.ts';
import { jsonRoutes, type Provider } from './provider.ts';

const dialect: Dialect = {
  provider: 'openai',
  errorOf: (_status, message) => ({ error: { message, type: 'invalid_request_error', param: null, code: null } }),
};
const route = jsonRoutes(dialect, 400);

const created = 1_700_000_000;
const question = z.object({ model: z.string().min(1), stream: z.boolean().nullish() });
const format = z
  .object({ type: z.string(), schema: jsonSchema, json_schema: z.object({ schema: jsonSchema }).nullish() })
  .nullish();
const textIn = (wanted: z.infer<typeof format>): string =>
  answerFor(wanted?.type.startsWith('json') ? ((wanted.json_schema ?? wanted).schema ?? {}) : undefined);

const signature = z.object({ name: z.string().optional(), parameters: jsonSchema });
/** Chat completions nest what the Responses API has at the top. */
const tool = signature.extend({ type: z.string().default('function'), function: signature.optional() });
const allowed = z.object({ mode: z.string().optional(), tools: z.array(tool).optional() });
const toolUse = z.object({
  tools: z.array(tool).nullish(),
  tool_choice: z.union([z.string(), tool.extend({ ...allowed.shape, allowed_tools: allowed.optional() })]).nullish(),
});

function forcedCall({
  tools,
  tool_choice: given,
}: z.infer<typeof toolUse>): { name: string; arguments: string } | undefined {
  const choice = given ?? 'auto';
  const { mode = 'required', tools: wanted } =
    typeof choice === 'string' ? { mode: choice, tools } : { tools: [choice], ...(choice.allowed_tools ?? choice) };
  if (mode !== 'required') return undefined;
  const names = wanted?.map((one) => (one.function ?? one).name);
  const functions = tools?.filter(({ type }) => type === 'function').map((one) => one.function ?? one);
  const { name, parameters } = functions?.find((one) => names?.includes(one.name)) ?? {};
  if (name === undefined) cannotImitate('a forced call of a tool that is no function in `tools`');
  return { name, arguments: answerFor(parameters ?? {}) };
}

const chat = question.extend({
  ...toolUse.shape,
  messages: z.array(z.unknown()).min(1),
  response_format: format,
  stream_options: z.object({ include_usage: z.boolean().nullish() }).nullish(),
  n: z.int().min(1).max(128).nullish(),
  logprobs: z.boolean().nullish(),
  audio: z.unknown().optional(),
  function_call: z.union([z.string(), signature]).nullish(),
});

const complete = route(chat, ({ model, stream, stream_options, response_format, ...body }, { id }) => {
  for (const name of ['logprobs', 'audio', 'function_call'] as const)
    if (body[name] && typeof body[name] !== 'string') cannotImitate(`the parameter ${name}`);
  const call = forcedCall(body);
  const message = {
    role: 'assistant',
    refusal: null,
    content: call ? null : textIn(response_format),
    ...(call && { tool_calls: [{ index: 0, id: `call_${id}`, type: 'function', function: call }] }),
  };
  const head = { id: `chatcmpl-${id}`, object: stream ? 'chat.completion.chunk' : 'chat.completion', created, model };
  const end = { logprobs: null, finish_reason: call ? 'tool_calls' : 'stop' };
  const choicesOf = (fields: object): object[] =>
    Array.from({ length: body.n ?? 1 }, (_, index) => ({ index, ...end, ...fields }));
  const usage = { prompt_tokens: 10, completion_tokens: 10, total_tokens: 20 };
  if (!stream) return { ...head, choices: choicesOf({ message }), usage };
  const chunks = [
    { ...head, choices: choicesOf({ finish_reason: null, delta: message }) },
    { ...head, choices: choicesOf({ delta: {} }) },
    ...(stream_options?.include_usage ? [{ ...head, choices: [], usage }] : []),
  ];
  return streamOf(chunks, 'data: [DONE]\n\n');
});

const prompt = question.partial().extend({ ...toolUse.shape, text: z.object({ format }).nullish() });

const respond = route(prompt, (body, { id }) => {
  const call = forcedCall(body);
  const text = call ? '' : textIn(body.text?.format);
  const part = { type: 'output_text', text, annotations: [] };
  const item = call
    ? { id: `fc_${id}`, type: 'function_call', call_id: `call_${id}`, status: 'completed', ...call }
    : { id: `msg_${id}`, type: 'message', role: 'assistant', status: 'completed', content: [part] };
  const response = {
    id: `resp_${id}`,
    object: 'response',
    created_at: created,
    model: body.model ?? 'stand-in',
    status: 'completed',
    error: null,
    incomplete_details: null,
    output: [item],
    usage: {
      input_tokens: 10,
      input_tokens_details: { cached_tokens: 0 },
      output_tokens: 10,
      output_tokens_details: { reasoning_tokens: 0 },
      total_tokens: 20,
    },
  };
  if (!body.stream) return response;
  const at = { item_id: item.id, output_index: 0, content_index: 0 };
  const empty = call ? { arguments: '' } : { content: [] };
  const content = call
    ? [
        { type: 'response.function_call_arguments.delta', ...at, delta: call.arguments },
        { type: 'response.function_call_arguments.done', ...at, ...call },
      ]
    : [
        { type: 'response.content_part.added', ...at, part: { ...part, text: '' } },
        { type: 'response.output_text.delta', ...at, delta: text, logprobs: [] },
        { type: 'response.output_text.done', ...at, text, logprobs: [] },
        { type: 'response.content_part.done', ...at, part },
      ];
  const events = [
    { type: 'response.created', response: { ...response, status: 'in_progress', output: [], usage: null } },
    { type: 'response.output_item.added', output_index: 0, item: { ...item, status: 'in_progress', ...empty } },
    ...content,
    { type: 'response.output_item.done', output_index: 0, item },
    { type: 'response.completed', response },
  ];
  return streamOf(events.map((event, number) => ({ ...event, sequence_number: number })));
});

const texts = question.extend({
  input: z.union([z.string(), z.array(z.unknown())]),
  dimensions: z.int().min(1).max(8192).nullish(),
  encoding_format: z.string().nullish(),
});

const embed = route(texts, ({ model, input, dimensions, encoding_format: encoding }) => {
  const vector = new Float32Array(dimensions ?? (model.endsWith('large') ? 3072 : 1536)).fill(1, 0, 1);
  const embedding = encoding === 'base64' ? Buffer.from(vector.buffer).toString('base64') : [...vector];
  // A list of numbers is the tokens of one text.
  const length = typeof input === 'string' || typeof input[0] === 'number' ? 1 : input.length;
  const data = Array.from({ length }, (_, index) => ({ object: 'embedding', index, embedding }));
  return { object: 'list', model, data, usage: { prompt_tokens: 10, total_tokens: 10 } };
});

export const openai: Provider = {
  hosts: ['api.openai.com'],
  packages: [
    'openai',
    '@ai-sdk/openai',
    '@langchain/openai',
    'langchain-openai',
    'ruby-openai',
    'openai/openai-go',
    'openai-php/client',
    'openai-java',
  ],
  keyVariables: /(?:^|_)(?<!AZURE_)OPEN_?AI_+(?:API_?|ACCESS_|SECRET_)?(?:KEY|TOKEN)$/i,
  placeholderKey: 'sk-placeholder',
  baseUrl: { variables: ['OPENAI_BASE_URL'], path: '/v1' },
  standIn: () => ({
    dialect,
    routes: { 'POST /v1/chat/completions': complete, 'POST /v1/responses': respond, 'POST /v1/embeddings': embed },
  }),
};
