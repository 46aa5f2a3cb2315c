/** The parts of pods and Services that the driver reads, and what follows from one pod. */

type Labels = Readonly<Record<string, string>>;

export interface User {
  readonly runAsUser?: number;
  readonly runAsGroup?: number;
}

interface Container {
  readonly name: string;
  readonly command?: readonly string[];
  readonly args?: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value?: string }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string; readonly readOnly?: boolean }[];
  readonly envFrom?: readonly object[];
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number; readonly protocol?: string }[];
  readonly securityContext?: User;
}

interface Cause {
  readonly reason?: string;
  readonly message?: string;
}

interface ContainerState {
  readonly running?: object;
  readonly waiting?: Cause;
  readonly terminated?: Cause & { readonly exitCode: number; readonly containerID?: string };
}

export interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly state: ContainerState;
  readonly lastState?: ContainerState;
}

export interface Pod {
  readonly metadata: {
    readonly name: string;
    readonly uid: string;
    readonly labels?: Labels;
    readonly annotations?: Labels;
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly { readonly kind: string; readonly name: string; readonly controller?: true }[];
  };
  readonly spec: {
    readonly containers: readonly [Container, ...Container[]];
    readonly securityContext?: User;
    readonly volumes?: readonly { readonly name: string; readonly [kind: string]: unknown }[];
    readonly restartPolicy?: string;
    readonly terminationGracePeriodSeconds?: number;
    readonly hostNetwork?: boolean;
    readonly hostname?: string;
    readonly subdomain?: string;
  };
  readonly status: {
    readonly phase: string;
    readonly podIP?: string;
    readonly conditions?: readonly (Cause & { readonly type: string; readonly status: string })[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly ephemeralContainerStatuses?: readonly ContainerStatus[];
  };
}

export interface Service {
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly clusterIP?: string;
    readonly selector?: Labels;
    readonly ports?: readonly { readonly targetPort: number | string; readonly protocol?: string }[];
  };
}

export interface List<Item> {
  readonly metadata: { readonly resourceVersion: string };
  readonly items: readonly Item[];
}

export function ownerOf({ metadata }: Pod): { readonly kind: string; readonly name: string } | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

/** The one that `kubectl logs` would choose. The others count as sidecars. */
export function mainContainerOf({ metadata, spec: { containers } }: Pod): Container {
  const chosen = metadata.annotations?.['kubectl.kubernetes.io/default-container'];
  return containers.find(({ name }) => name === chosen) ?? containers[0];
}

export function mainStatusOf(pod: Pod | undefined): ContainerStatus | undefined {
  return pod?.status.containerStatuses?.find(({ name }) => name === mainContainerOf(pod).name);
}

/** The id of its main container, while that runs. */
export function runningIn(pod: Pod | undefined): string | undefined {
  const status = mainStatusOf(pod);
  return status?.state.running && status.containerID;
}

export function isStaying(pod: Pod | undefined): pod is Pod {
  return (
    pod !== undefined && pod.metadata.deletionTimestamp === undefined && !/Succeeded|Failed/.test(pod.status.phase)
  );
}

/** The exit code of this container, as long as its pod remembers it. */
export function exitOf(pod: Pod | undefined, container: string): string | undefined {
  const { state, lastState } = mainStatusOf(pod) ?? {};
  const end = [state?.terminated, lastState?.terminated].find((one) => one?.containerID === container);
  return end?.exitCode.toString();
}

export function inWords(cause: Cause | undefined): string {
  return [cause?.reason, cause?.message].filter(Boolean).join(': ');
}

/** `undefined`: it is ready. */
export function whyNotReady(pod: Pod): string | undefined {
  const { conditions = [], phase } = pod.status;
  if (conditions.some(({ type, status }) => type === 'Ready' && status === 'True')) return undefined;
  return inWords(mainStatusOf(pod)?.state.waiting ?? conditions.findLast(({ status }) => status !== 'True')) || phase;
}
