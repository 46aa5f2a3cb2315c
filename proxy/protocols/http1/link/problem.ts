/** Reads the `type` of a problem document (RFC 9457) from a response body while it passes through the proxy. */
import { problemTypePrefix } from '../../../../core/history/index.ts';

/** Problem documents are small. The proxy passes on a larger one without reading its type. */
const documentLimitBytes = 64 * 1024;

export class ProblemReader {
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  add(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes <= documentLimitBytes) this.#parts.push(part);
  }

  /** Returns the type without the prefix of the harness's own error registry. Other types are returned unchanged. */
  type(): string | undefined {
    if (this.#bytes > documentLimitBytes) return undefined;
    const type = parsedType(Buffer.concat(this.#parts).toString('utf8'));
    return type?.startsWith(problemTypePrefix) ? type.slice(problemTypePrefix.length) : type;
  }
}

function parsedType(text: string): string | undefined {
  try {
    const document: unknown = JSON.parse(text);
    if (typeof document !== 'object' || document === null || !('type' in document)) return undefined;
    return typeof document.type === 'string' ? document.type : undefined;
  } catch {
    // The headers announce a problem document, but the body is not JSON. The traffic record then has no `problem`.
    return undefined;
  }
}
