/** Makes a simple value for a JSON schema. A validator then checks it, so a wrong guess is an error and no answer. */
import { z } from 'zod';
import { regExpOf, textMatching } from './pattern-example.ts';

export type JsonSchema = z.core.JSONSchema.JSONSchema;

export const sentence = 'This is the fixed answer of a stand-in.';

/** A schema may refer to itself. From this depth on, all that is optional is left out. */
const depthMax = 8;
const valuesMax = 100_000;

function formatted(format: string, variant: number): string | undefined {
  const instant = new Date(Date.UTC(2030, 0, 1 + variant, 12, variant)).toISOString().replace('.000', '');
  const number = variant + 1;
  const host = `host${number}.example`;
  const texts: Readonly<Record<string, string>> = {
    'date-time': instant,
    date: instant.slice(0, 10),
    time: instant.slice(11),
    duration: `P${number}D`,
    email: `answer@${host}`,
    hostname: host,
    uri: `https://${host}/`,
    url: `https://${host}/`,
    ipv4: `192.0.2.${number}`,
    ipv6: `2001:db8::${number}`,
    uuid: `00000000-0000-4000-8000-${String(number).padStart(12, '0')}`,
  };
  return texts[format];
}

function stringOf({ format = '', pattern, minLength = 0, maxLength }: JsonSchema, variant: number): string {
  const plain = (variant === 0 ? sentence : `${variant} ${sentence}`).padEnd(minLength, '.').slice(0, maxLength);
  const known = formatted(format, variant);
  if (pattern === undefined) return known ?? plain;
  const made = [1, 0, 2, 4, 8, minLength].map((repeats) => textMatching(pattern, repeats, variant));
  const fits = (text: string): boolean =>
    text.length >= minLength && text.length <= (maxLength ?? text.length) && regExpOf(pattern).test(text);
  return [known ?? [], made].flat().find(fits) ?? plain;
}

function numberOf(schema: JsonSchema, isInteger: boolean, variant: number): number {
  const { minimum = -Infinity, maximum = Infinity, exclusiveMinimum: above, exclusiveMaximum: below } = schema;
  const low = typeof above === 'number' ? Math.max(minimum, above) : minimum;
  const high = typeof below === 'number' ? Math.min(maximum, below) : maximum;
  const step = schema.multipleOf ?? 1;
  const nearest = Math.ceil(Math.min(Math.max(1, low), high) / step);
  const fitting = Array.from({ length: variant + 11 }, (_, distance) => [nearest + distance, nearest - distance - 1])
    .flat()
    // 3 * 0.1 is not 0.3.
    .map((count) => Number((count * step).toPrecision(15)))
    .filter((one) => one >= low && one <= high && one !== above && one !== below)
    .filter((one) => !isInteger || Number.isInteger(one));
  return fitting[variant] ?? low + (high - low) / (variant + 2);
}

/** Anthropic's SDK moves keywords into the description, as `{minimum: 5}`, and still validates the answer by them. */
function describedIn({ description }: JsonSchema): JsonSchema {
  const keywords = /(?:^|\n\n)(\{\w+: .*\})$/.exec(description ?? '')?.[1] ?? '{}';
  try {
    return JSON.parse(keywords.replace(/(^\{|, )(\w+): /g, '$1"$2":'));
  } catch {
    return {};
  }
}

const asSchema = (given: unknown): JsonSchema => (typeof given === 'object' ? { ...given } : {});

const merged = (a: JsonSchema, b: JsonSchema): JsonSchema => ({
  ...a,
  ...b,
  properties: { ...a.properties, ...b.properties },
  required: [...(a.required ?? []), ...(b.required ?? [])],
});

function resolved(root: JsonSchema, reference: string): JsonSchema {
  const keys = reference.split('/').slice(1);
  return keys.reduce((at, key) => asSchema(at[key.replaceAll('~1', '/').replaceAll('~0', '~')]), root);
}

function guessFor(root: JsonSchema): unknown {
  let values = 0;
  /** `variant` makes the items of a list differ. */
  const guess = (given: JsonSchema, depth: number, variant: number): unknown => {
    if (++values > valuesMax || depth > 8 * depthMax) throw new Error('the value would be too large');
    const inner = (one: unknown, which = variant): unknown => guess(asSchema(one), depth + 1, which);
    const isDeep = depth >= depthMax;
    const { $ref, allOf, oneOf, anyOf = oneOf, description: _, ...schema } = { ...describedIn(given), ...given };
    const isLeaf = (one: JsonSchema): boolean => !JSON.stringify(one).includes('"$ref"');
    const branch = isDeep ? (anyOf?.find(isLeaf) ?? anyOf?.at(depth % anyOf.length)) : anyOf?.[0];
    const parts = [$ref === undefined ? [] : resolved(root, $ref), allOf ?? [], branch ?? []].flat();
    if (parts.length > 0) return inner(parts.reduce(merged, schema));
    if ('const' in schema) return schema.const;
    if (schema.enum !== undefined) return schema.enum[variant % schema.enum.length];
    const types = [schema.type ?? 'object'].flat();
    const type = isDeep && types.includes('null') ? 'null' : types[0];
    const { properties = {}, required = [], items, minItems = 0, maxItems = valuesMax } = schema;
    switch (type) {
      case 'object': {
        const names = [...new Set([...(isDeep ? [] : Object.keys(properties)), ...required])];
        return Object.fromEntries(names.map((name) => [name, inner(properties[name] ?? schema.additionalProperties)]));
      }
      case 'array': {
        const tuple = schema.prefixItems ?? (Array.isArray(items) ? items : []);
        const length = Math.min(Math.max(minItems, tuple.length, isDeep ? 0 : 1), maxItems);
        return Array.from({ length }, (_item, at) =>
          inner(tuple[at] ?? items, variant + (schema.uniqueItems ? at : 0)),
        );
      }
      case 'string':
        return stringOf(schema, variant);
      case 'integer':
      case 'number':
        return numberOf(schema, type === 'integer', variant);
      default:
        return type === 'boolean' ? variant % 2 === 0 : null;
    }
  };
  return guess(root, 0, 0);
}

/** Zod follows only references to `$defs`, while generators of schemas also write `#/properties/from`. */
function validatorOf(root: JsonSchema): z.ZodType {
  const references: string[] = [];
  const renamed = (schema: JsonSchema): JsonSchema =>
    JSON.parse(JSON.stringify(schema), (key, value) => {
      if (key !== '$ref' || typeof value !== 'string' || !value.startsWith('#')) return value;
      if (!references.includes(value)) references.push(value);
      return `#/$defs/${references.indexOf(value)}`;
    });
  const { $schema: _, ...top } = renamed(root);
  const $defs = Object.fromEntries(references.map((one, at) => [at, renamed(resolved(root, one))]));
  return z.fromJSONSchema({ ...top, $defs }, { registry: z.registry() });
}

/** Throws if it finds no value that fits. */
export function exampleOf(schema: JsonSchema): unknown {
  const value = guessFor(schema);
  const [issue] = validatorOf(schema).safeParse(value).error?.issues ?? [];
  if (issue !== undefined) throw new Error(`${issue.path.join('.') || 'the value'}: ${issue.message}`);
  return value;
}
