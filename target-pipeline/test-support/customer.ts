/** Simulated customers. They place and cancel orders, and retry until they get a final response. */
import { TransportError } from '../runtime/port.ts';
import { type ApiResponse, namesOf, type Pipeline } from './pipeline.ts';

export const basket = {
  customer: 'ada',
  items: [
    { sku: 'apple', quantity: 2 },
    { sku: 'pear', quantity: 1 },
  ],
  amountCents: 500,
};

export const place = (
  pipeline: Pipeline,
  node: string,
  key: string,
  body: unknown = basket,
  wait = true,
): Promise<ApiResponse> => pipeline.call(node, 'POST', `/orders${wait ? '?wait=terminal' : ''}`, { key, body });

/** Sends a request to one node after the other, with the same key, until the response is final. */
async function retryUntilFinal(pipeline: Pipeline, send: (node: string) => Promise<ApiResponse>): Promise<ApiResponse> {
  const { timers } = pipeline.world.node('customer').runtime;
  for (let attempt = 0; ; attempt += 1) {
    const node = namesOf('order')[attempt % 3] as string;
    const response = await send(node).catch((error: unknown) =>
      error instanceof TransportError ? undefined : Promise.reject(error),
    );
    if (response !== undefined && response.status < 500) return response;
    if (attempt > 60)
      throw new Error(
        `still ${response?.status ?? 'no response'} after ${attempt} attempts: ${JSON.stringify(response?.body)}`,
      );
    await timers.sleep(150);
  }
}

export const placeFor = (pipeline: Pipeline, key: string, body: unknown = basket): Promise<ApiResponse> =>
  retryUntilFinal(pipeline, (node) => place(pipeline, node, key, body, false));
export const cancelFor = (pipeline: Pipeline, orderId: string): Promise<ApiResponse> =>
  retryUntilFinal(pipeline, (node) =>
    pipeline.call(node, 'POST', `/orders/${orderId}/cancel`, { key: `cancel-${orderId}`, deadlineMs: 6_000 }),
  );

/** Returns whether this is a request of a saga to the payment or inventory service. */
export const isEffect = ({ path }: { readonly path: string }): boolean => /^\/(payments|stock)\//.test(path);
