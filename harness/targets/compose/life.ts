/** Reads the restart policy and the health check of a service. */
import type { HealthCheck, RestartPolicy, ServiceLife } from '../services.ts';
import { exposedPortOf, startInDockerfile } from './from-dockerfile.ts';
import { serverOf } from './images/index.ts';
import type { GivenService } from './schema.ts';
import type { Service } from './services.ts';

export function lifeOf(service: Service): ServiceLife {
  return {
    dependsOn: service.dependsOn,
    restart: restartPolicyOf(service.given),
    // Checks of images use sockets and tools that the program of this machine is not set up with.
    healthCheck: serverOf(service) === undefined ? healthCheckOf(service) : undefined,
    dockerfile: { port: exposedPortOf(service), givesCommand: startInDockerfile(service) !== undefined },
  };
}

function restartPolicyOf({ restart = 'no', deploy }: GivenService): RestartPolicy | undefined {
  const policy = deploy?.restart_policy;
  const [condition = '', attempts] = policy ? [policy.condition, policy.max_attempts] : restart.split(':');
  if (!['always', 'unless-stopped', 'any', 'on-failure'].includes(condition)) return undefined;
  return { afterSuccess: condition !== 'on-failure', attemptsMax: Number(attempts) || Number.POSITIVE_INFINITY };
}

const usualTimeoutMs = 30_000;
const unitsMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

export function healthCheckOf({ given: { healthcheck }, directory }: Service): HealthCheck | undefined {
  const { test, timeout = '', disable = false } = healthcheck ?? {};
  const [form = 'NONE', ...words] = typeof test === 'string' ? ['CMD-SHELL', test] : (test ?? []);
  if (disable || form === 'NONE') return undefined;
  const timeoutMs = [...timeout.matchAll(/([\d.]+)(us|ms|s|m|h)/g)].reduce(
    (sum, [, amount, unit = '']) => sum + Number(amount) * (unitsMs[unit] ?? 0),
    0,
  );
  const command = form === 'CMD-SHELL' ? ['sh', '-c', words.join(' ')] : words;
  return {
    argv: ['sh', '-ec', 'cd "$1"; shift; exec "$@"', 'sh', directory, ...command],
    timeoutMs: Math.ceil(timeoutMs) || usualTimeoutMs,
  };
}
