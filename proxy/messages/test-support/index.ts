/**
 * A tiny protocol of lines, for tests of the engine. `name key` is a request, and its response is `ok …` or
 * `no <code>`. A line from the caller that begins with `#`, or from the callee with `*`, belongs to no request. A line
 * that begins with `?` is not understood.
 */
import type { MessageReader, Part } from '../reader.ts';

const lineFeed = 0x0a;

export class LineReader implements MessageReader {
  readonly #kept = { fromCaller: Buffer.alloc(0), fromCallee: Buffer.alloc(0) };
  #requests = 0;
  #responses = 0;

  fromCaller(bytes: Buffer): readonly Part[] | undefined {
    return this.#lines('fromCaller', bytes, (line, text) => {
      if (text.startsWith('#')) return { bytes: line };
      const [method = '', path = ''] = text.split(' ');
      this.#requests += 1;
      return { bytes: line, id: this.#requests, request: { method, path, headers: {} }, isLast: true };
    });
  }

  fromCallee(bytes: Buffer): readonly Part[] | undefined {
    return this.#lines('fromCallee', bytes, (line, text) => {
      if (text.startsWith('*')) return { bytes: line };
      this.#responses += 1;
      const answer = text.startsWith('no ') ? { status: 500, problem: text.slice(3) } : { status: 200 };
      return { bytes: line, id: this.#responses, isLast: true, answer };
    });
  }

  rest() {
    return { ...this.#kept };
  }

  #lines(
    side: 'fromCaller' | 'fromCallee',
    bytes: Buffer,
    read: (line: Buffer, text: string) => Part,
  ): readonly Part[] | undefined {
    const all = Buffer.concat([this.#kept[side], bytes]);
    const parts: Part[] = [];
    let from = 0;
    for (let end = all.indexOf(lineFeed); end !== -1; end = all.indexOf(lineFeed, from)) {
      const line = all.subarray(from, end + 1);
      if (line[0] === 0x3f) {
        if (from === 0) return undefined;
        this.#kept[side] = Buffer.alloc(0);
        return [...parts, { bytes: all.subarray(from), isOpaque: true }];
      }
      parts.push(read(line, line.toString('latin1').trimEnd()));
      from = end + 1;
    }
    this.#kept[side] = all.subarray(from);
    return parts;
  }
}
