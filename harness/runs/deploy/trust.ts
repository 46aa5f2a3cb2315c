/**
 * Probes reach a node with TLS under its address, which its certificate rarely names, and which no authority has
 * signed. So `fetch` and undici accept any certificate from these origins, and only from these.
 */
import { Agent, getGlobalDispatcher, setGlobalDispatcher } from 'undici';

const origins = new Set<string>();
let isInstalled = false;

/** Returns a function that ends the trust. */
export function trustNodes(urls: Iterable<string>): () => void {
  const added = [...urls].filter((url) => url.startsWith('https:')).map((url) => new URL(url).origin);
  for (const origin of added) origins.add(origin);
  if (added.length > 0 && !isInstalled) {
    isInstalled = true;
    const lenient = new Agent({ connect: { rejectUnauthorized: false }, allowH2: false });
    setGlobalDispatcher(
      getGlobalDispatcher().compose(
        (dispatch) => (options, handler) =>
          origins.has(String(options.origin)) ? lenient.dispatch(options, handler) : dispatch(options, handler),
      ),
    );
  }
  return () => {
    for (const origin of added) origins.delete(origin);
  };
}
