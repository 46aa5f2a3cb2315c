/**
 * Checks that a container can be restarted: the engine must not remove it when it stops, and must give it the same port
 * again.
 */
import type Docker from 'dockerode';
import type { ChosenContainer } from './choose-nodes.ts';

export type InspectedContainer = { readonly HostConfig: Pick<Docker.HostConfig, 'AutoRemove' | 'PortBindings'> };

/** Returns the problem in words, or `undefined` when there is none. */
export function restartProblem(
  { HostConfig }: InspectedContainer,
  { node, port }: ChosenContainer,
): string | undefined {
  if (HostConfig.AutoRemove === true)
    return `${node} was started with --rm: the engine would remove it as soon as it is stopped`;
  if (port === undefined) return undefined;
  const bindings = (HostConfig.PortBindings ?? {}) as Readonly<
    Record<string, readonly { readonly HostPort?: string }[] | null>
  >;
  const isFixed = (bindings[`${port.inside}/tcp`] ?? []).some(({ HostPort }) => HostPort === String(port.published));
  if (!isFixed)
    return `${node} is published on a port that changes whenever it is started: choose a fixed one (127.0.0.1:${port.published}:${port.inside})`;
  return undefined;
}
