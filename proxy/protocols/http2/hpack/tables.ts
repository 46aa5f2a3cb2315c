/** The two tables of HPACK, from which a header block takes names and values that were sent before (RFC 7541, 2.3). */
import { Malformed } from '../malformed.ts';

export type Field = readonly [name: string, value: string];

/** RFC 7541, Appendix A: names, some with a value. */
const staticTable: readonly Field[] = `
:authority | :method GET | :method POST | :path / | :path /index.html | :scheme http | :scheme https
:status 200 | :status 204 | :status 206 | :status 304 | :status 400 | :status 404 | :status 500
accept-charset | accept-encoding gzip, deflate | accept-language | accept-ranges | accept | access-control-allow-origin | age | allow | authorization
cache-control | content-disposition | content-encoding | content-language | content-length | content-location | content-range | content-type | cookie
date | etag | expect | expires | from | host | if-match | if-modified-since | if-none-match | if-range | if-unmodified-since | last-modified | link
location | max-forwards | proxy-authenticate | proxy-authorization | range | referer | refresh | retry-after | server | set-cookie
strict-transport-security | transfer-encoding | user-agent | vary | via | www-authenticate`
  .trim()
  .split(/ \| |\n/)
  .map((field) => {
    const [name = '', ...value] = field.split(' ');
    return [name, value.join(' ')];
  });

const initialLimitBytes = 4096;
/** Peers may agree on any size. Real ones use 4 to 64 KiB. */
const tableLimitBytes = 1024 * 1024;

/** What a field counts for in a table, and in a list of fields (RFC 7541, 4.1). */
export function sizeOf([name, value]: Field): number {
  return name.length + value.length + 32;
}

/** The fields that one side of a connection has sent and may refer to. Every header block changes them. */
export class Tables {
  /** The newest is the last. */
  readonly #sent: Field[] = [];
  #bytes = 0;
  #limitBytes = initialLimitBytes;

  get(index: number): Field {
    const field =
      index <= staticTable.length
        ? staticTable[index - 1]
        : this.#sent[this.#sent.length - (index - staticTable.length)];
    if (field === undefined) throw new Malformed(`no field has the index ${index}`);
    return field;
  }

  add(field: Field): void {
    this.#sent.push(field);
    this.#bytes += sizeOf(field);
    this.#evict();
    if (this.#bytes > tableLimitBytes) throw new Malformed('the table of fields is too large');
  }

  resize(limitBytes: number): void {
    this.#limitBytes = limitBytes;
    this.#evict();
  }

  #evict(): void {
    let count = 0;
    for (; this.#bytes > this.#limitBytes; count += 1) this.#bytes -= sizeOf(this.#sent[count] ?? ['', '']);
    this.#sent.splice(0, count);
  }
}
