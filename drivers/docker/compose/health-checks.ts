/**
 * Keeps a rare health check from slowing a run down. To run it more often all the time would add traffic that the
 * system doesn't have, so the harness runs it itself while it waits for a node.
 */
import type Docker from 'dockerode';
import { within } from '../../../core/util/deadline.ts';
import { runCommand } from '../exec.ts';
import { type Model, mapValues, type Service } from './model.ts';

/** The engine's default for the interval, and for the time that a check may take. */
const usualNs = 30e9;
const frequentNs = 1e9;

/** Runs the check as the engine would. False also if the engine is about to do that anyway. */
export async function passesHealthCheck(container: Docker.Container): Promise<boolean> {
  const { Config } = await container.inspect();
  const { Test: [form, ...words] = [], Interval, Timeout } = Config.Healthcheck ?? {};
  if (words.length === 0 || (Interval || usualNs) <= frequentNs) return false;
  const shell = (Config as { readonly Shell?: readonly string[] }).Shell ?? ['/bin/sh', '-c'];
  const command = form === 'CMD-SHELL' ? [...shell, ...words] : words;
  return (await within((Timeout || usualNs) / 1e6, runCommand(container, command))).exitCode === 0;
}

/** For a service whose health another reads from the engine. It may fail for as long as before. */
export function atLeastEvery(longestSeconds: number, check: Service['healthcheck'] = {}): Service['healthcheck'] {
  // Compose prints a duration as Go does.
  const [, hours = 0, minutes = 0, seconds = 0] =
    /^(?:(\d+)h)?(?:(\d+)m)?([\d.]+)s$/.exec(check.interval ?? '30s') ?? [];
  const factor = (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds)) / longestSeconds;
  return factor <= 1
    ? check
    : { ...check, interval: `${longestSeconds}s`, retries: Math.ceil((check.retries || 3) * factor) };
}

/**
 * Compose waits a whole interval for `service_healthy`, which may be more than the start has. An earlier check than the
 * engine's usual one could pass too soon: `pg_isready` does while the scripts of the first start still run.
 */
export function withTimelyChecks(model: Model): Model {
  const needs = Object.values(model.services).flatMap(({ depends_on: needed = {} }) => Object.entries(needed));
  const awaited = needs.flatMap(([name, how]) =>
    (how as { condition?: string }).condition === 'service_healthy' ? name : [],
  );
  const services = mapValues(model.services, (service, name) =>
    awaited.includes(name) && service.healthcheck
      ? { ...service, healthcheck: atLeastEvery(usualNs / 1e9, service.healthcheck) }
      : service,
  );
  return { ...model, services };
}
