/**
 * Delivers a request a second time, over a new connection. The proxy reads and records the response, but the caller
 * doesn't get it. The delivery goes on even if the caller has gone, or if the first delivery got no response.
 */

import type { RequestView } from '../../../../core/contracts/links.ts';
import type { TrafficRecord } from '../../../../core/evidence/index.ts';
import { copyLabel } from '../../../../core/evidence/index.ts';
import type { Dial } from '../../../dial.ts';
import type { Directions, UnnumberedRecord } from '../../../protocol.ts';
import { Timers } from '../../../timers.ts';
import { copyRequest, repeatedBody } from './actions/index.ts';
import { type ProxiedCall, recordOf, startCall } from './call.ts';
import { type CalleeEvents, CalleeLink, type Departure } from './callee-link.ts';
import type { RequestCopy } from './request-copy.ts';

export interface DeliveryContext {
  readonly dial: Dial;
  readonly directions: Directions;
  now(): number;
  record(record: UnnumberedRecord): void;
  /** Called when the delivery has ended. */
  closed(delivery: SecondDelivery): void;
}

/**
 * Time for the whole delivery, including the response. After that the proxy stops waiting and records it as `dropped`.
 */
const answerTimeoutMs = 30_000;

/**
 * Starts the second delivery of a request that has arrived in full. Returns `undefined` if the fault asks for none, or
 * if the request was too large to keep.
 */
export function deliverAgain(
  copy: RequestCopy,
  original: ProxiedCall,
  context: DeliveryContext,
): SecondDelivery | undefined {
  const { action, request } = original;
  const firstBody = copy.body();
  const body = firstBody === undefined ? undefined : repeatedBody(firstBody, action, original.response.status);
  if (body === undefined) return undefined;
  const bytes = copyRequest(copy.head, body);
  const call = startCall({ ...request, receivedAt: context.now() }, { kind: 'none' }, action, original.journeys);
  call.requestDigest.add(body);
  call.requestBytes = bytes.length;
  return new SecondDelivery(call, bytes, context);
}

export class SecondDelivery {
  readonly #call: ProxiedCall;
  readonly #bytes: Buffer;
  readonly #context: DeliveryContext;
  readonly #link: CalleeLink;
  readonly #timers = new Timers();
  #ended = false;

  constructor(call: ProxiedCall, bytes: Buffer, context: DeliveryContext) {
    this.#call = call;
    this.#bytes = bytes;
    this.#context = context;
    const events: CalleeEvents = {
      opened: () => this.#send(),
      refused: () => this.#end('callee-refused'),
      data: (answer) => this.#read(answer),
      drained: () => undefined,
      left: (how) => this.#onCalleeLeft(how),
    };
    this.#link = new CalleeLink(context.dial, events, context.directions);
    this.#timers.after(answerTimeoutMs, () => this.#end('dropped'));
  }

  /** Ends the delivery at once, and records what has happened so far. */
  abort(): void {
    this.#end('dropped');
  }

  inFlight(): readonly RequestView[] {
    return [this.#call.request];
  }

  #send(): void {
    const writtenAt = this.#context.now();
    this.#link.socket.write(this.#bytes, (error) => {
      if (error !== null && error !== undefined) return;
      this.#call.forwardedAt = writtenAt;
      this.#settle();
    });
  }

  #read(bytes: Buffer): void {
    const at = this.#context.now();
    const call = this.#call;
    call.responseBytes += call.response.read(bytes);
    if (call.response.state === 'complete') call.respondedAt ??= at;
    if (call.response.state === 'malformed') this.#end('callee-closed');
    else this.#settle();
  }

  #onCalleeLeft(how: Departure): void {
    const call = this.#call;
    if (how === 'end') call.response.close();
    if (call.response.state === 'complete') call.respondedAt ??= this.#context.now();
    this.#end(call.response.state === 'complete' ? 'completed' : 'callee-closed');
  }

  #settle(): void {
    if (this.#call.response.state === 'complete' && this.#call.forwardedAt !== undefined) this.#end('completed');
  }

  #end(outcome: TrafficRecord['outcome']): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#timers.clear();
    this.#link.discard();
    const record = recordOf(this.#call, outcome, this.#context.now());
    this.#context.record({ ...record, faults: [...record.faults, copyLabel] });
    this.#context.closed(this);
  }
}
