/** The customer's request that has failed: how it is sent again, and what it is about. */

import {
  type Change,
  type Effect,
  namesId,
  type SecondTry,
  withoutCodes,
} from '../../../../../checkers/effects/index.ts';
import type { Deliver, Delivered, RequestView } from '../../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../../core/evidence/index.ts';
import { clients } from '../../../../../nemesis/index.ts';
import { toldBy } from '../../../../customers/index.ts';
import { fieldsIn, type Instance } from '../../../../learn/index.ts';

export interface Kept {
  readonly request: RequestView;
  readonly deliver: Deliver;
}

/** Keeps the requests of one visit. Create it before any fault is armed, since that would hide them. */
export class KeptRequests {
  readonly stop: () => void;
  readonly #instance: Instance;
  readonly #all: Kept[] = [];

  constructor(instance: Instance) {
    this.#instance = instance;
    this.stop = instance.system.plane.addRule({
      id: 'kept requests',
      decide: (request) => {
        const { from, to } = request.edge;
        if (from === clients && request.purpose === 'work' && instance.nodesOf(instance.roleOf(to)) > 0)
          request.copies ??= { take: (deliver) => this.#all.push({ request, deliver }) };
        return undefined;
      },
    });
  }

  /** `undefined`: the step is no single request, or has failed only behind a redirect. */
  failedIn(step: string): Kept | undefined {
    const { names, seams } = this.#instance;
    const kept = this.#all.findLast(
      ({ request }) => withoutCodes(names.steady(request.name ?? '')) === withoutCodes(step),
    );
    const record = kept && seams.seamOf(kept.request)?.record;
    return record !== undefined && toldBy(record).outcome !== 'ok' ? kept : undefined;
  }
}

/** A shorter value may equal a key by chance, as a quantity of 1 does. */
const idLengthLeast = 8;

/** `earlier`: the fault-free state before its step. `changes`: of this visit, whose `ids` they have by name. */
export function namedBy(
  request: RequestView,
  earlier: readonly Effect[],
  changes: readonly Change[],
  ids: ReadonlyMap<string, string>,
): SecondTry['names'] {
  const fields = fieldsIn(request);
  if (request.idempotencyKey !== undefined || fields.some(([name]) => /idempoten/i.test(name))) return 'a key';
  const values = [
    ...(request.ids ?? []),
    ...fields.flatMap(([name, value]) => (namesId(name) || value.length >= idLengthLeast ? value : [])),
  ];
  const rows = earlier.filter(({ is, kind }) => is === 'added' && kind === 'rows');
  const own = changes.filter(({ is, table }) => is === 'added' && rows.some((one) => one.table === table));
  const isOfRow = (value: string): boolean => {
    const named = [...ids].reduce((text, [name, id]) => text.replaceAll(id, () => `$${name}`), value);
    if (named !== value) return rows.some(({ cells }) => [...cells.values()].includes(named));
    return own.some(
      ({ key, freshIds }) => key.split(/[^\w-]+/).includes(value) || [...(freshIds?.values() ?? [])].includes(value),
    );
  };
  return values.some((value) => value !== '' && isOfRow(value)) ? 'an object' : undefined;
}

const formToken = /[cx]srf|nonce|authenticity|captcha|\b_token|form[ _-]?(?:token|key)|verification-?token/i;

/** See `SecondTry.isVoid`. `usual`: the request without faults. */
export function isVoid(request: RequestView, got: Delivered, usual: TrafficRecord | undefined): boolean {
  const { status = 0, beginning = '', outcome, answer } = got;
  if (outcome !== 'completed' || [401, 408, 412, 419, 429].includes(status)) return true;
  const [head = '', body = ''] = beginning.split('\r\n\r\n', 2);
  // A browser would go on to the next page, which may do the rest.
  if (status === usual?.status && answer?.result === usual.answer?.result)
    return status >= 300 || request.loadedAs !== undefined;
  if (/^location:.*(?:log|sign)[-_]?in/im.test(head)) return true;
  const names = [...fieldsIn(request).map(([name]) => name), ...Object.keys(request.headers)];
  if (status === 409 && names.some((name) => /(?:^|lock_?|expected_?)version$|^(?:_?rev|revision|etag)$/i.test(name)))
    return true;
  // Every page may have a token in its markup.
  const text = body.replace(/<script[\s\S]*?(?:<\/script>|$)|<[^>]*(?:>|$)/gi, ' ');
  return formToken.test(text) || (status === 403 && names.some((name) => formToken.test(name)));
}
