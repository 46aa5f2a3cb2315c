/**
 * The stacks of a container. Its image may have neither a shell nor tools, so a relay asks for them, from a container
 * of the harness in the same PID namespace.
 */
import type Docker from 'dockerode';
import type { Runtime, StackReader } from '../../../core/contracts/stacks.ts';
import { Relay } from '../../relay/relay.ts';
import type { NodeContainer } from '../node-container.ts';
import { execRelay } from '../relay-stream.ts';
import type { VolumesOptions } from './volumes.ts';

const nothing = (): void => undefined;

export async function openStacks(
  node: NodeContainer,
  { docker, image, labels }: Pick<VolumesOptions, 'docker' | 'image' | 'labels'>,
): Promise<StackReader | undefined> {
  const { Id, HostConfig, State } = await node.container.inspect();
  // With `pid: host`, the relay would see processes that are not the run's.
  if (HostConfig.PidMode || !State.Running) return undefined;
  const helper: Docker.Container = await docker.createContainer({
    Image: image,
    Labels: { ...labels },
    HostConfig: {
      NetworkMode: 'none',
      PidMode: `container:${Id}`,
      CapDrop: ['ALL'],
      // The service may run as any user.
      CapAdd: ['KILL', 'SYS_PTRACE', 'DAC_OVERRIDE', 'FOWNER'],
      SecurityOpt: ['label=disable'],
    },
  });
  let [relay, runtime]: [Relay | undefined, string] = [undefined, ''];
  const close = async (): Promise<void> => {
    relay?.close();
    await helper.remove({ force: true });
  };
  try {
    await helper.start();
    relay = new Relay(await execRelay(helper), { arrived: nothing, refusedName: nothing, lost: nothing });
    runtime = await relay.ask({ does: 'find-runtime' });
    return runtime === '' ? undefined : readerOf(runtime as Runtime, relay, node, close);
  } finally {
    if (runtime === '') await close();
  }
}

function readerOf(runtime: Runtime, relay: Relay, node: NodeContainer, close: () => Promise<void>): StackReader {
  const ask = (): Promise<string> => relay.ask({ does: 'dump-stacks', runtime });
  // The relay ends together with the container's first process, and so may give no answer.
  const dump = runtime === 'jvm' ? ask : () => node.killAfter(() => ask().catch(nothing)).then(() => '');
  return { runtime, dump, close };
}
