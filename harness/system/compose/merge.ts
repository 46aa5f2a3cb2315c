/** Parses compose files, and merges them by the rules of the Compose specification ("Merge and override"). */
import { isNode, isScalar, visit } from 'yaml';
import { parseYaml, plainDataOf } from '../../../core/util/parse-yaml.ts';

type Mapping = Readonly<Record<string, unknown>>;

/** Plain data has no tags, so `ports: !reset []` becomes the key `!reset ports`. */
export function parseFile(text: string): unknown {
  const document = parseYaml(text, { merge: true });
  visit(document, {
    Pair(_, { key, value }) {
      if (isScalar(key) && isNode(value) && (value.tag === '!reset' || value.tag === '!override'))
        key.value = `${value.tag} ${String(key.value)}`;
    },
  });
  return plainDataOf(document);
}

export const isMapping = (value: unknown): value is Mapping =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const byName = (value: unknown, entryOf: (item: string) => readonly [string, unknown]): unknown =>
  Array.isArray(value) ? Object.fromEntries(value.map((item) => entryOf(String(item)))) : value;

const variables = (value: unknown): unknown =>
  byName(value, (line) => {
    const [name = '', ...rest] = line.split('=');
    return [name, rest.length === 0 ? null : rest.join('=')];
  });

/** Short forms are made long, so that a file can add to what another has written the other way. */
const longForms = new Map<string, (value: unknown) => unknown>(
  Object.entries({
    environment: variables,
    'build.args': variables,
    depends_on: (value: unknown) => byName(value, (name) => [name, { condition: 'service_started', required: true }]),
    networks: (value: unknown) => byName(value, (name) => [name, {}]),
    build: (value: unknown) => (typeof value === 'string' ? { context: value } : value),
    env_file: (value: unknown) => (Array.isArray(value) || value === null ? value : [value]),
  }),
);

/** Other lists are appended. Of two mounts with one target, `services.ts` keeps the later one. */
const replacedLists = /^(?:command|entrypoint|healthcheck\.test)$/;

/** `base` is `undefined` for the first file. `at`: the keys that lead to both values. */
export function merge(base: unknown, given: unknown, at: readonly string[] = []): unknown {
  const ofService = at[0] === 'services' ? at.slice(2).join('.') : '';
  const over = longForms.get(ofService)?.(given) ?? given;
  if (over === null) return at[2] === 'environment' && at.length > 3 ? null : (base ?? null);
  if (Array.isArray(over))
    return Array.isArray(base) && !replacedLists.test(ofService)
      ? [...(base as unknown[]), ...(over as unknown[])]
      : over;
  if (!isMapping(over)) return over;
  const merged = new Map(Object.entries(isMapping(base) ? base : {}));
  for (const [tagged, value] of Object.entries(over)) {
    const [, tag, key = tagged] = /^!(reset|override) (.*)$/.exec(tagged) ?? [];
    if (tag === 'reset') merged.delete(key);
    else merged.set(key, merge(tag === undefined ? merged.get(key) : undefined, value, [...at, key]));
  }
  return Object.fromEntries(merged);
}
