import { type OutgoingRequest, type Transport, TransportError, type TransportResponse } from '../runtime/index.ts';
import type { Bug } from './bug.ts';

const transportAttempts = 3;

/** Adds retries to a transport: it sends a failed request again at once, and the layer above doesn't know. */
function retryInTransport(transport: Transport): Transport {
  const request = async (outgoing: OutgoingRequest): Promise<TransportResponse> => {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const response = await transport.request(outgoing);
        if (response.status < 500 || attempt === transportAttempts) return response;
      } catch (error) {
        if (!(error instanceof TransportError) || error.kind === 'aborted' || attempt === transportAttempts)
          throw error;
      }
    }
  };
  return { listen: (options) => transport.listen(options), request, close: () => transport.close() };
}

/** Three attempts at each of three layers make 27 requests ("Site Reliability Engineering", 2016, chapter 22). */
export const retriesAtEveryLayer: Bug = {
  name: 'retries-at-every-layer',
  description:
    'The HTTP client retries, and so does the layer above it: the attempts of both multiply, and no retry budget counts them.',
  nemesis: 'retry-storm',
  workload: 'orders',
  caughtBy: 'bounded-retries',
  apply: (components) => ({ ...components, retryLayer: { ...components.retryLayer, wrapTransport: retryInTransport } }),
};
