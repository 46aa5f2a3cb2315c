/** Creates a client that performs the operations of a workload over real HTTP. */

import { createClient, type Requests } from '../../client/http1/index.ts';
import type { Endpoint, WorkloadClient } from '../../client/index.ts';
import { createRandom } from '../../generator/index.ts';
import type { Workload } from '../workload.ts';

export function clientOf({ functions }: Workload, endpoints: readonly Endpoint[], requests: Requests): WorkloadClient {
  return createClient({ endpoints, operations: functions, requests, random: createRandom(3, 'homes') });
}
