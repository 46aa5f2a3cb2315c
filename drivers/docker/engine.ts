/**
 * Finds the container engine, and checks that it can do what the driver needs.
 *
 * The engine must run on this machine, because the harness reaches nodes through ports published on 127.0.0.1.
 */
import type Docker from 'dockerode';
import { within } from '../../core/util/deadline.ts';
import { defined } from '../../core/util/defined.ts';
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';
import { type EngineAddress, engineAddress } from './engine-address.ts';
import { explainEngineError } from './engine-error.ts';

export interface Engine {
  readonly docker: Docker;
  readonly address: EngineAddress;
  readonly version: string;
  /** The release of the kernel that its containers use. */
  readonly kernel: string | undefined;
  /** The control group for the containers. When absent, the engine chooses. */
  readonly cgroupParent?: string;
  /** Does it have the program that `docker run --init` needs? Some packages of the engine leave it out. */
  readonly hasInit: boolean;
  /** How containers reach this machine's 127.0.0.1 if the engine's networks are not on this machine. */
  readonly hostSeenByContainers: string;
}

/**
 * Version 20.10. It is the first with `host-gateway`, and every distribution that is still maintained has it or a newer
 * one.
 */
const oldestApi = [1, 41] as const;
const oldestVersion = '20.10';
const connectTimeoutMs = 10_000;

/** Throws an `InfrastructureError` that says what to do when there is no engine, or an unsuitable one. */
export async function connectEngine(address: EngineAddress = engineAddress()): Promise<Engine> {
  // Loaded only when containers are used, because it loads large libraries.
  const { default: DockerClient } = await import('dockerode');
  const docker = new DockerClient(optionsFor(address));
  let version: Docker.DockerVersion;
  let info: EngineInfo;
  try {
    [version, info] = await within(
      connectTimeoutMs,
      Promise.all([docker.version(), docker.info() as Promise<EngineInfo>]),
    );
  } catch (error) {
    throw explainEngineError(error, 'the container engine cannot be used', address);
  }
  refuseUnsuitable(version);
  const cgroupParent = cgroupParentFor(info);
  return {
    docker,
    address,
    version: version.Version,
    kernel: info.KernelVersion,
    hasInit: hasInit(version),
    hostSeenByContainers: hostSeenByContainers(info),
    ...defined({ cgroupParent }),
  };
}

function hasInit({ Components }: { readonly Components?: readonly { readonly Name: string }[] }): boolean {
  return Components?.some(({ Name }) => Name === 'docker-init') === true;
}

interface EngineInfo {
  readonly KernelVersion?: string;
  readonly CgroupDriver?: string;
  readonly CgroupVersion?: string;
  readonly SecurityOptions?: readonly string[] | null;
}

/**
 * Docker Desktop resolves the name. A rootless engine has a network of its own instead, in which this address stands
 * for the machine.
 */
export function hostSeenByContainers({ SecurityOptions }: EngineInfo): string {
  const isRootless = SecurityOptions?.some((option) => option.startsWith('name=rootless')) === true;
  return isRootless ? '10.0.2.2' : 'host.docker.internal';
}

/**
 * With cgroup v1 all containers together get as much CPU time as one other process. On a busy machine ten nodes would
 * hardly run. In the top control group, each container gets its own share.
 */
export function cgroupParentFor({ CgroupDriver, CgroupVersion }: EngineInfo): string | undefined {
  return CgroupDriver === 'cgroupfs' && CgroupVersion === '1' ? '/' : undefined;
}

function optionsFor(address: EngineAddress): Docker.DockerOptions {
  if (address.startsWith('unix://')) return { socketPath: address.slice('unix://'.length) };
  const url = URL.canParse(address) ? new URL(address) : undefined;
  if (url?.protocol === 'tcp:' && ['127.0.0.1', 'localhost', '[::1]'].includes(url.hostname)) {
    return { protocol: 'http', host: url.hostname, port: url.port };
  }
  throw new InfrastructureError(
    'deploy',
    `the container engine at ${address} is not on this machine, so the harness can't reach the ports of its containers`,
    'choose another `docker context`, point DOCKER_HOST at a local one (unix:///var/run/docker.sock, tcp://127.0.0.1:2375), or use --driver ssh for other hosts',
  );
}

export function refuseUnsuitable({
  Version,
  ApiVersion,
  Os,
}: Pick<Docker.DockerVersion, 'Version' | 'ApiVersion' | 'Os'>): void {
  const [major = 0, minor = 0] = ApiVersion.split('.').map(Number);
  if (major < oldestApi[0] || (major === oldestApi[0] && minor < oldestApi[1])) {
    throw new InfrastructureError(
      'deploy',
      `the container engine is too old: version ${Version}, API ${ApiVersion}; expected ${oldestVersion} (API ${oldestApi.join('.')}) or newer`,
      'upgrade the engine, or use --driver local',
    );
  }
  if (Os !== 'linux') {
    throw new InfrastructureError(
      'deploy',
      `the container engine runs ${Os} containers; nodes need linux`,
      'switch it to Linux containers, or use --driver local',
    );
  }
}
