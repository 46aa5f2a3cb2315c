/** Starts a relay in a container, and finds out where that container is. */
import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { within } from '../../core/util/deadline.ts';
import { type RelayStream, relayCommand } from '../relay/relay.ts';
import type { RelayPlace } from '../relay/relays.ts';

const complaintLength = 1000;
const engineAnswersMs = 60_000;
const attached = { AttachStdin: true, AttachStdout: true, AttachStderr: true };

export async function execRelay(container: Docker.Container): Promise<RelayStream> {
  const exec = await container.exec({ Cmd: [...relayCommand()], ...attached });
  return relayStream(container, await within(engineAnswersMs, exec.start({ hijack: true, stdin: true })));
}

/** Runs a relay in a new container, in the network of another. The container is removed when the relay ends. */
export async function runRelay(
  docker: Docker,
  image: string,
  beside: string,
  labels: Readonly<Record<string, string>>,
): Promise<RelayStream> {
  const container = await docker.createContainer({
    Image: image,
    Cmd: [...relayCommand()],
    Labels: { ...labels },
    ...attached,
    OpenStdin: true,
    StdinOnce: true,
    HostConfig: {
      NetworkMode: `container:${beside}`,
      CapDrop: ['ALL'],
      CapAdd: ['NET_ADMIN'],
      AutoRemove: true,
      // Its output is the traffic of the node.
      LogConfig: { Type: 'none', Config: {} },
    },
  });
  const stream = await within(engineAnswersMs, attach(container));
  await within(engineAnswersMs, container.start());
  return relayStream(container, stream);
}

/** `container.attach` would send its options as the first bytes of the input, and without a body it sends nothing. */
function attach({ modem, id }: Docker.Container): Promise<Duplex> {
  const request = {
    path: `/containers/${id}/attach?`,
    method: 'POST',
    options: { stream: true, stdin: true, stdout: true, stderr: true },
    file: Buffer.alloc(0),
    hijack: true,
    openStdin: true,
    isStream: true,
    statusCodes: { 200: true },
  };
  return new Promise((resolve, reject) =>
    modem.dial(request, (error: unknown, stream: unknown) =>
      error === null ? resolve(stream as Duplex) : reject(error),
    ),
  );
}

function relayStream({ modem }: Docker.Container, stream: Duplex): RelayStream {
  let complaint = '';
  const complain = (text: unknown): void => {
    complaint = `${complaint}${String(text)}`.slice(-complaintLength);
  };
  stream.on('error', complain);
  return {
    write: (bytes) => void stream.write(bytes),
    close: () => void stream.destroy(),
    read(data, ended) {
      modem.demuxStream(stream, { write: data }, { write: complain });
      stream.on('end', () => stream.destroy()).on('close', () => ended(complaint.trim() || 'its stream has ended'));
    },
  };
}

/** `hosts`: the addresses that the engine's own machine may have on these networks. */
export function placeOf({ NetworkSettings }: Docker.ContainerInspectInfo): RelayPlace & { hosts: readonly string[] } {
  const networks = Object.values(NetworkSettings.Networks).filter(({ IPAddress }) => IPAddress !== '');
  // Newer engines name no gateway for an internal network, and still take its first address.
  const hosts = networks.map(({ Gateway, IPAddress, IPPrefixLen }) => Gateway || firstAddress(IPAddress, IPPrefixLen));
  const addresses = networks.map(({ IPAddress }) => IPAddress);
  return { addresses, harnessAddress: hosts[0] ?? '', hosts: hosts.filter((host) => !addresses.includes(host)) };
}

function firstAddress(address: string, prefixLength: number): string {
  const bytes = Buffer.from(address.split('.').map(Number));
  const size = 2 ** (32 - prefixLength);
  bytes.writeUInt32BE(Math.floor(bytes.readUInt32BE() / size) * size + 1);
  return bytes.join('.');
}
