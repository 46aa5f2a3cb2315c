/** Reads the restart policy and the health check of a service, and how it is stopped. */
import { constants } from 'node:os';
import type { HealthCheck, RestartPolicy, ServiceLife } from '../services.ts';
import { stageOf } from './dockerfile.ts';
import { exposedPortsOf, startInDockerfile } from './from-dockerfile.ts';
import { serverOf } from './images/index.ts';
import type { GivenService } from './schema.ts';
import type { Service } from './services.ts';

export function lifeOf(service: Service): ServiceLife {
  return {
    dependsOn: service.dependsOn,
    restart: restartPolicyOf(service.given),
    // Checks of images use sockets and tools that the program of this machine is not set up with.
    healthCheck: serverOf(service) === undefined ? healthCheckOf(service) : undefined,
    stop: {
      signal: stopSignalOf(service) ?? 'SIGTERM',
      graceMs: millisecondsIn(service.given.stop_grace_period ?? '') ?? usualGraceMs,
      isPid1: !hasInitProcess(service),
    },
    dockerfile: { ports: exposedPortsOf(service), givesCommand: startInDockerfile(service) !== undefined },
  };
}

function hasInitProcess(service: Service): boolean {
  const { entrypoint = [], command = [] } = stageOf(service) ?? {};
  const words = [...service.command, ...entrypoint, ...command].join(' ');
  return service.given.init === true || /\b(?:tini|dumb-init|catatonit)\b/.test(words);
}

function restartPolicyOf({ restart = 'no', deploy }: GivenService): RestartPolicy | undefined {
  const policy = deploy?.restart_policy;
  const [condition = '', attempts] = policy ? [policy.condition, policy.max_attempts] : restart.split(':');
  if (!['always', 'unless-stopped', 'any', 'on-failure'].includes(condition)) return undefined;
  return { afterSuccess: condition !== 'on-failure', attemptsMax: Number(attempts) || Number.POSITIVE_INFINITY };
}

/** It may be given as `SIGINT`, `int` or `2`. `undefined`: Node.js can't send it, as with a real-time signal. */
export function stopSignalOf(service: Service): string | undefined {
  const given = service.given.stop_signal || stageOf(service)?.stopSignal || serverOf(service)?.stopSignal || 'SIGTERM';
  const wanted = given.toUpperCase().replace(/^SIG/, '');
  return Object.entries(constants.signals).find(([name, number]) =>
    [name.slice(3), String(number)].includes(wanted),
  )?.[0];
}

const usualGraceMs = 10_000;
const usualTimeoutMs = 30_000;
const unitsMs: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Such as `1m30s`. `undefined`: it is no duration. */
export function millisecondsIn(text: string): number | undefined {
  const parts = [...text.matchAll(/([\d.]+)(us|ms|s|m|h)/g)];
  if (parts.length === 0) return text === '0' ? 0 : undefined;
  const sum = parts.reduce((before, [, amount, unit = '']) => before + Number(amount) * (unitsMs[unit] ?? 0), 0);
  return Number.isFinite(sum) ? Math.ceil(sum) : undefined;
}

export function healthCheckOf({ given: { healthcheck }, directory }: Service): HealthCheck | undefined {
  const { test, timeout = '', disable = false } = healthcheck ?? {};
  const [form = 'NONE', ...words] = typeof test === 'string' ? ['CMD-SHELL', test] : (test ?? []);
  if (disable || form === 'NONE') return undefined;
  const command = form === 'CMD-SHELL' ? ['sh', '-c', words.join(' ')] : words;
  return {
    argv: ['sh', '-ec', 'cd "$1"; shift; exec "$@"', 'sh', directory, ...command],
    timeoutMs: millisecondsIn(timeout) || usualTimeoutMs,
  };
}
