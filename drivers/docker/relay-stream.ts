/** Starts a relay in a container, and finds out where that container is. */
import type { Duplex } from 'node:stream';
import type Docker from 'dockerode';
import { type RelayStream, relayCommand } from '../relay/relay.ts';
import type { RelayPlace } from '../relay/relays.ts';

const complaintLength = 1000;

export async function execRelay(container: Docker.Container): Promise<RelayStream> {
  const attached = { AttachStdin: true, AttachStdout: true, AttachStderr: true };
  const exec = await container.exec({ Cmd: [...relayCommand()], ...attached });
  return relayStream(container, await exec.start({ hijack: true, stdin: true }));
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
