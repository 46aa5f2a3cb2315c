/** Starts one node: the service of its role, and the routes for health and metrics that every node has. */

import type { Components } from './components.ts';
import type { NodeConfig } from './config.ts';
import { createRole, type Role } from './roles/index.ts';
import { defined } from './runtime/defined.ts';
import type { Runtime } from './runtime/index.ts';
import { createRouter, json, type Route } from './services/http.ts';

const closeGraceMs = 2000;

export interface RunningNode {
  readonly port: number;
  /** Stops the node gracefully: gives its leases back, finishes requests in progress and closes its log. */
  stop(): Promise<void>;
}

/** `extraRoutes` are served in addition to the routes that every node has. */
export async function startNode(
  runtime: Runtime,
  config: NodeConfig,
  components: Components,
  extraRoutes: readonly Route[] = [],
): Promise<RunningNode> {
  const role = await createRole(runtime, config, components);
  const common = createRouter([...commonRoutes(runtime, role.notReady), ...extraRoutes]);
  const extraPaths = new Set(extraRoutes.map(({ path }) => path));
  const seconds = runtime.metrics.histogram('http_server_seconds', 'Time to respond to a request.', [
    'method',
    'status',
  ]);
  const listener = await runtime.transport.listen({
    host: config.HOST,
    port: config.PORT,
    maxBodyBytes: role.maxBodyBytes,
    async handler(request) {
      const startedAtMs = runtime.clock.monotonicMs();
      const isCommon =
        request.path === '/metrics' || request.path.startsWith('/health/') || extraPaths.has(request.path);
      const response = await (isCommon ? common(request) : role.handler(request));
      seconds.observe((runtime.clock.monotonicMs() - startedAtMs) / 1000, {
        method: request.method,
        status: String(response.status),
      });
      return response;
    },
  });
  role.start();
  runtime.log.info('node.started', { role: config.ROLE, port: listener.port, ...defined({ bug: config.BUG }) });
  return {
    port: listener.port,
    async stop() {
      runtime.log.info('node.stopping', {});
      await role.stop();
      await listener.close({ graceMs: closeGraceMs });
      await role.close();
      await runtime.transport.close();
      runtime.log.info('node.stopped', {});
    },
  };
}

function commonRoutes(runtime: Runtime, notReady: Role['notReady']): readonly Route[] {
  return [
    { method: 'GET', path: '/health/live', handle: async () => json(200, { live: true }) },
    {
      method: 'GET',
      path: '/health/ready',
      async handle() {
        const reason = await notReady();
        return reason === undefined ? json(200, { ready: true }) : json(503, { ready: false, reason });
      },
    },
    {
      method: 'GET',
      path: '/metrics',
      handle: async () => ({
        status: 200,
        headers: { 'content-type': runtime.metrics.contentType },
        body: await runtime.metrics.expose(),
      }),
    },
  ];
}
