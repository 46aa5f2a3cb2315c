/** What the customer of the latest visit has sent in its writes, by names such as `amount` and `amount_2`. */

import type { Author } from '../../../checkers/effects/index.ts';
import type { FaultPlane, RequestView } from '../../../core/contracts/links.ts';
import { clients } from '../../../nemesis/index.ts';

type Field = readonly [name: string, value: string];

const fieldsMax = 200;

export class SentValues {
  #journey = '';
  #requests: RequestView[] = [];
  /** By the time of their arrival: whether they were served. */
  readonly #ended = new Map<number, boolean>();

  /** Must come before any fault, because the first rule that acts hides a request from the others. */
  constructor(plane: Pick<FaultPlane, 'addRule' | 'onTraffic'>) {
    plane.addRule({
      id: 'sent values',
      decide: (request) => void (request.edge.from === clients && request.mayWrite && this.#requests.push(request)),
    });
    plane.onTraffic(({ from, receivedAt, outcome, status = 0 }) => {
      if (from === clients) this.#ended.set(receivedAt, outcome === 'completed' && status < 400);
    });
  }

  begin(journey: string): void {
    this.#journey = journey;
    this.#requests = [];
    this.#ended.clear();
  }

  /** `isPausing`: the harness holds the open requests, so no service has their values yet. */
  author(isPausing = false): Author {
    const arrived = this.#requests.filter(({ receivedAt }) => !isPausing || this.#ended.has(receivedAt));
    const sent = valuesSentIn(arrived.map((view) => ({ view, isServed: this.#ended.get(view.receivedAt) === true })));
    return { journey: this.#journey, sent };
  }
}

/** Takes the requests of one customer, in their order. */
export function valuesSentIn(
  requests: readonly { readonly view: RequestView; readonly isServed: boolean }[],
): Author['sent'] {
  const sent = new Map<string, string>();
  let unserved = '';
  for (const { view, isServed } of requests) {
    const { path, bodyParts } = view;
    if (bodyParts === undefined) continue;
    const body = Buffer.concat(bodyParts).toString();
    const isRetry = unserved === path + body;
    unserved = isServed ? '' : path + body;
    for (const [given, value] of isRetry ? [] : fieldsOf(path, body).slice(0, fieldsMax)) {
      const stem = given.match(/[A-Za-z]\w*/g)?.at(-1) ?? 'value';
      let name = stem;
      for (let count = 2; sent.has(name); count += 1) name = `${stem}_${count}`;
      sent.set(name, value);
    }
  }
  return sent;
}

export const fieldsIn = ({ path, bodyParts = [] }: RequestView): readonly Field[] =>
  fieldsOf(path, Buffer.concat(bodyParts).toString());

function fieldsOf(target: string, body: string): readonly Field[] {
  const [path = '', query = ''] = target.split('?');
  const inPath = [...path.matchAll(/([^/]+)\/([\d.]+)(?=\/|$)/g)].map(asField);
  return [...fieldsOfBody(body), ...new URLSearchParams(query), ...inPath];
}

const asField = ([, name = '', value = '']: readonly string[]): Field => [name, value];

/** By its look, since a script often sends JSON under the type of a form. */
function fieldsOfBody(body: string): readonly Field[] {
  if (body.startsWith('--')) return [...body.matchAll(/; name="([^"]*)"\r\n\r\n(.*)\r\n/g)].map(asField);
  try {
    return fieldsOfJson('', JSON.parse(body));
  } catch {
    return [...new URLSearchParams(body)];
  }
}

function fieldsOfJson(name: string, value: unknown): readonly Field[] {
  // GraphQL may have its numbers in the text of the operation.
  if (name === 'query' && typeof value === 'string')
    return [...value.matchAll(/(\w{1,64}):\s*(-?[\d.]+)/g)].map(asField);
  if (typeof value !== 'object' || value === null) return [[name, String(value)]];
  return Object.entries(value).flatMap(([key, inner]) => fieldsOfJson(Array.isArray(value) ? name : key, inner));
}
