/** The fixed answers of language models. An answer is not an effect, so a repeated call is not a finding. */
import { z } from 'zod';
import { messageOf } from '../../../../core/util/message-of.ts';
import { exampleOf, type JsonSchema, sentence } from './schema-example.ts';

export const jsonSchema = z.custom<JsonSchema>().nullish();

/** The run reports this as a mistake of the stand-in. A wrong answer would look like a bug of the application. */
export function cannotImitate(what: string): never {
  throw new Error(`it can't imitate ${what}; replace this route with the option \`routes\` of providerStandIn`);
}

/** One sentence, or JSON of the shape that the caller has asked for. */
export function answerFor(schema?: JsonSchema | null): string {
  try {
    return schema ? JSON.stringify(exampleOf(schema)) : sentence;
  } catch (error) {
    return cannotImitate(`an answer for this schema (${messageOf(error)})`);
  }
}

/** Server-sent events. An event with a `type` has that as its name. */
export function streamOf(events: readonly object[], end = ''): Response {
  const texts = events.map(
    (one) => `${'type' in one ? `event: ${String(one.type)}\n` : ''}data: ${JSON.stringify(one)}\n\n`,
  );
  return new Response(texts.join('') + end, { headers: { 'content-type': 'text/event-stream' } });
}
