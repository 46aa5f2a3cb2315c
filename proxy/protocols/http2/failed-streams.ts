/**
 * Answers requests in place of the callee: gRPC with UNAVAILABLE, others with 503. The callee still gets the header
 * block, because later ones may refer to its fields, and right behind it a cancellation. It never gets the body.
 */
import type { Part } from '../../messages/index.ts';
import { type Frame, readFrame } from './frames.ts';
import { grpcAnswer, isGrpc } from './grpc.ts';
import { readHeaderBlock } from './header-block.ts';
import type { Field } from './hpack/tables.ts';
import { cancellation, responseOf } from './own-frames.ts';
import { Window } from './window.ts';

const unavailable = '14';
const inGrpc: readonly Field[] = [
  [':status', '200'],
  ['content-type', 'application/grpc'],
  ['grpc-status', unavailable],
  ['grpc-message', 'injected by a fault'],
];

export class FailedStreams {
  /** Their callers may still send. */
  readonly #open = new Set<number>();
  readonly #responses: Part[] = [];
  /** The callee gives back no window for bytes that it never got, so the proxy must. */
  readonly #dropped = new Window();

  has(stream: number): boolean {
    return this.#open.has(stream);
  }

  dropped(bytes: number): void {
    this.#dropped.used(bytes);
  }

  /** Returns what the callee gets of the first part. */
  begin(id: number, { bytes, request, isLast }: Part): Buffer {
    if (isLast === undefined) this.#open.add(id);
    const [fields, answer] = isGrpc(request?.headers['content-type'])
      ? [inGrpc, grpcAnswer(unavailable)]
      : [[[':status', '503'] as const], { status: 503 }];
    this.#responses.push({ id, bytes: responseOf(id, fields), isLast: true, answer: { ...answer, effect: 'none' } });
    const block = readHeaderBlock(bytes, 0, readFrame(bytes, 0) as Frame);
    return Buffer.concat([bytes.subarray(0, block.state === 'complete' ? block.end : 0), cancellation(id)]);
  }

  /** Is this a later part of a failed request? */
  swallows({ id = 0, isLast, cancels }: Part): boolean {
    return isLast || cancels ? this.#open.delete(id) : this.#open.has(id);
  }

  takeResponses(): readonly Part[] {
    const window = this.#dropped.restore(0);
    return [...(window.length > 0 ? [{ bytes: window, isUpkeep: true as const }] : []), ...this.#responses.splice(0)];
  }
}
