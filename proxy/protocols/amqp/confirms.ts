/**
 * The publishes of one channel that wait for their confirm. The broker numbers them from 1, in the order of arrival.
 */
import type { Part, ResponseSummary } from '../../messages/index.ts';
import { type Meaning, noBytes } from './frames.ts';

export interface Publish {
  readonly id: number;
  readonly tag: number;
  /** Exchange and routing key, if it is mandatory: only then can it be returned. */
  readonly route: string | undefined;
  /** What its confirm means, now that the broker has returned it, or one like it. */
  returned?: ResponseSummary;
  /** A fault has sent it to no queue. */
  isRerouted?: true;
  /** Only if its own confirm covers earlier publishes: the last of those that is not rerouted. */
  lastSoundTag?: number;
}

const confirmed: ResponseSummary = { status: 200, effect: 'applied' };
/** The broker takes no responsibility for the message. Some queues may have it all the same. */
const nacked: ResponseSummary = { status: 500, problem: 'nack', effect: 'unknown' };
const unroutable: ResponseSummary = { status: 404, problem: 'NO_ROUTE', effect: 'none' };
const maybeUnroutable: ResponseSummary = { status: 200, effect: 'unknown' };

export class Confirms {
  /** By tag, in order. */
  readonly waiting = new Map<number, Publish>();
  #lastTag = 0;

  add(id: number, route: string | undefined): void {
    this.#lastTag += 1;
    this.waiting.set(this.#lastTag, { id, tag: this.#lastTag, route });
  }

  /** A return has no tag. If several publishes with its route wait, it could be any of them. */
  returned(route: string): void {
    const [oldest = Number.POSITIVE_INFINITY] = this.waiting.keys();
    const candidates: Publish[] = [];
    let isCertain = true;
    for (let tag = this.#lastTag; tag >= oldest; tag -= 1) {
      const publish = this.waiting.get(tag);
      if (publish?.route !== route || publish.isRerouted === true) continue;
      // Those before it have been marked with it.
      if (publish.returned !== undefined) {
        isCertain = publish.returned === unroutable;
        break;
      }
      candidates.push(publish);
    }
    for (const publish of candidates)
      publish.returned = isCertain && candidates.length === 1 ? unroutable : maybeUnroutable;
  }

  confirm(tag: number, isMultiple: boolean, isAck: boolean): Meaning {
    const covered = takeTags(this.waiting, tag, isMultiple);
    const last = covered.pop();
    if (last === undefined) return {};
    const answerTo = ({ returned }: Publish): ResponseSummary => (isAck ? (returned ?? confirmed) : nacked);
    const sound = covered.findLast(({ isRerouted }) => isRerouted === undefined);
    if (sound !== undefined) last.lastSoundTag = sound.tag;
    const others = covered.map((one): Part => ({ bytes: noBytes, id: one.id, isLast: true, answer: answerTo(one) }));
    return { id: last.id, answer: answerTo(last), others };
  }
}

/** Removes and returns what an ack or nack covers. With `multiple` that is all up to its tag, and tag 0 means all. */
export function takeTags<Entry>(byTag: Map<number, Entry>, tag: number, isMultiple: boolean): Entry[] {
  const taken: Entry[] = [];
  for (const one of isMultiple ? byTag.keys() : [tag]) {
    const entry = byTag.get(one);
    if (entry === undefined || (tag !== 0 && one > tag)) break;
    taken.push(entry);
    byTag.delete(one);
  }
  return taken;
}
