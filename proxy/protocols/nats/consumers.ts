/**
 * When JetStream delivers a message again. A consumer's settings tell, and each client gets those when it creates or
 * looks up that consumer. See "Consumers" in the documentation of NATS.
 */
import type { Redelivery } from '../../../core/evidence/traffic.ts';
import { defined } from '../../../core/util/defined.ts';
import { RecentMap } from '../../messages/recent-map.ts';
import type { AckCommand, StoredMessage } from './jetstream.ts';

interface Settings {
  /** For the first delivery, the second, and so on. The last one holds for all later deliveries. */
  readonly waitsMs: readonly number[];
  readonly deliveriesMax: number | undefined;
  /** A watch of keys and an ordered consumer get each message once, although they have a wait of 22 hours. */
  readonly neverAcks: boolean;
  readonly acksAll: boolean;
}

const ofConsumer = /^\{"type":"io\.nats\.jetstream\.api\.v1\.consumer_(?:create|info)_response"/;

export class Consumers {
  /** By stream and name. */
  readonly #settings = new RecentMap<string, Settings>(10_000);

  /** Only the beginning of a response is kept, so it may be no whole JSON. */
  learn(payload: Buffer): void {
    const text = payload.toString('utf8');
    if (!ofConsumer.test(text)) return;
    const [, stream, name] = /"stream_name":"([^"]+)","name":"([^"]+)"/.exec(text) ?? [];
    const [, waitsNs] = /"backoff":\[([\d,]+)\]/.exec(text) ?? /"ack_wait":(\d+)[,}]/.exec(text) ?? [];
    const [, most] = /"max_deliver":(\d+)[,}]/.exec(text) ?? [];
    this.#settings.set(`${stream}/${name}`, {
      waitsMs: waitsNs?.split(',').map((ns) => Number(ns) / 1e6) ?? [],
      neverAcks: text.includes('"ack_policy":"none"'),
      acksAll: text.includes('"ack_policy":"all"'),
      deliveriesMax: most === undefined ? undefined : Number(most),
    });
  }

  /** Does this command settle the earlier messages of its consumer too? The server treats a term like an ack there. */
  isCumulative(command: AckCommand, { stream, consumer }: StoredMessage): boolean {
    return (command === 'ack' || command === 'term') && this.#settings.get(`${stream}/${consumer}`)?.acksAll === true;
  }

  /** `undefined`: this command settles the message. */
  after(command: AckCommand | 'deliver', message: StoredMessage, payload: Buffer): Redelivery | undefined {
    if (command === 'ack') return undefined;
    if (command === 'term') return { inMs: 0, left: 0 };
    const {
      waitsMs = [],
      deliveriesMax,
      neverAcks,
    } = this.#settings.get(`${message.stream}/${message.consumer}`) ?? {};
    if (neverAcks) return undefined;
    const waitMs = waitsMs[message.deliveries - 1] ?? waitsMs.at(-1);
    const left = deliveriesMax === undefined ? undefined : Math.max(0, deliveriesMax - message.deliveries);
    if (command !== 'nak') return defined({ inMs: waitMs, left });
    const delay = payload.toString('latin1', '-NAK'.length).trim();
    if (delay === '' || left === 0) return defined({ inMs: 0, left });
    const [, delayNs] = /"delay": ?(\d+)/.exec(delay) ?? [];
    // The server counts a delay from the end of the first wait, so a longer step of its back-off comes on top.
    const longerMs = Math.max(0, (waitMs ?? 0) - (waitsMs[0] ?? 0));
    return defined({ inMs: delayNs === undefined ? undefined : Number(delayNs) / 1e6 + longerMs, left });
  }
}

export const createConsumers = (): Consumers => new Consumers();
