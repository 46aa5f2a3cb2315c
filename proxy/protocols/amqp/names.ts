/** Names requests by their queue, or by their exchange and routing key, without the ids in them. */
import type { Draft } from '../../../core/util/draft.ts';
import { type Masked, masked } from '../../masked.ts';
import type { RequestHead } from '../../messages/index.ts';
import { RecentMap } from '../../messages/recent-map.ts';

/** Names that the broker makes up. They are random, and needn't contain a digit. */
const generated = /^(amq\.gen-|amq\.rabbitmq\.reply-to\.).*/s;
const noHeaders = {};

export type Head = Draft<RequestHead>;

const withoutIds = (text: string): Masked =>
  generated.test(text) ? { text: text.replace(generated, '$1:id'), ids: [] } : masked(text, '.');

export class Names {
  readonly #known = new RecentMap<string, Masked>(1000);

  /** `key`: a queue, or the routing key of a publish. */
  head(command: string, key = '', exchange = ''): Head {
    const name = exchange === '' ? command : `${command} ${this.#masked(exchange).text}`;
    const path = exchange === '' ? key : `${exchange}/${key}`;
    if (key === '') return { method: command, path, headers: noHeaders, name };
    const { text, ids } = this.#masked(key);
    return { method: command, path, headers: noHeaders, name: `${name} ${text}`, key, ids };
  }

  #masked(text: string): Masked {
    let known = this.#known.get(text);
    if (known === undefined) {
      known = withoutIds(text);
      this.#known.set(text, known);
    }
    return known;
  }
}
