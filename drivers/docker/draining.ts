/** `Driver.isDraining` for a container. */
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';

export async function isDraining(container: Docker.Container): Promise<boolean> {
  const { State } = await container.inspect();
  if (!State.Running || !(await wasSignalled(container, State.StartedAt))) return false;
  try {
    const { Processes } = await container.top({ ps_args: '-eL -o pid,stat' });
    const threads = (Processes ?? []) as readonly (readonly string[])[];
    return threads.length > 0 && threads.every(([, state = '']) => !/^[RDZ]/.test(state));
  } catch {
    // It has ended meanwhile, or the engine's machine has no `ps`.
    return (await container.inspect()).State.Running;
  }
}

/** The engine logs the event `kill` once it has sent the stop signal, which takes it a while on a busy machine. */
async function wasSignalled({ id, modem }: Docker.Container, startedAtIso: string): Promise<boolean> {
  const { default: DockerClient } = await import('dockerode');
  const events = await new DockerClient({ modem } as Docker.DockerOptions).getEvents({
    since: Date.parse(startedAtIso) / 1000,
    until: Date.now() / 1000,
    filters: { container: [id], event: ['kill'] },
  });
  return (await text(events)) !== '';
}
