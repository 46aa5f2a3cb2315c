/** Finds the ids in a request's path, query and body, which tell whether two requests are about the same thing. */
import type { RequestView } from '../../core/contracts/links.ts';
import type { Gist } from '../../core/evidence/index.ts';
import { shortDigestOf } from './digest.ts';

const bodyBytesMax = 16 * 1024;
const idsMax = 30;
/** A short value is an id only by its name, as in `"orderId": 17` or `order=17`. */
const named = /(?:id|order|number|ref|reference|key|code|token)\\?"?\s?[:=]\s?\\?"?([\w-]+)/gi;

export class Mentions {
  #body = '';

  add(part: Buffer): void {
    this.#body += part.toString('latin1', 0, Math.max(0, bodyBytesMax - this.#body.length));
  }

  of({ path, ids = [], headers }: Pick<RequestView, 'path' | 'ids' | 'headers'>): Pick<Gist, 'ids' | 'logins'> {
    const text = `${path} ${this.#body}`;
    const long = (text.match(/[\w-]{6,}/g) ?? []).filter((word) => /\d/.test(word));
    const short = [...text.matchAll(named)].map(([, id = '']) => id).filter((id) => !/^(?:null|true|false)$/.test(id));
    const logins = [headers['authorization'] ?? [], headers['cookie']?.split(/;\s*/) ?? []].flat();
    return { ids: digestsOf([...ids, ...short, ...long]), logins: digestsOf(logins) };
  }
}

const digestsOf = (texts: readonly string[]): readonly string[] =>
  [...new Set(texts)].slice(0, idsMax).map(shortDigestOf);
