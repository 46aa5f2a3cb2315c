/** What a compose file says of the life of its services. `compose()` reads it, and the deployment acts on it. */
import type { StopPolicy } from '../../core/contracts/driver.ts';

/** What `depends_on` waits for. */
export type Condition = 'service_started' | 'service_healthy' | 'service_completed_successfully';

export interface RestartPolicy {
  /** It also starts a service again that has ended with 0. */
  readonly afterSuccess: boolean;
  readonly attemptsMax: number;
}

/** A command that ends with 0 while its service is healthy. */
export interface HealthCheck {
  readonly argv: readonly string[];
  readonly timeoutMs: number;
}

export interface ServiceLife {
  /** By service. */
  readonly dependsOn: ReadonlyMap<string, Condition>;
  readonly restart: RestartPolicy | undefined;
  /** For nodes that are processes. Containers have theirs run by the engine. */
  readonly healthCheck: HealthCheck | undefined;
  /** For nodes that are processes. The engine knows how to stop containers. */
  readonly stop?: StopPolicy;
  /** For nodes that are processes: what the service takes from its Dockerfile, because the compose file lacks it. */
  readonly dockerfile?: { readonly ports: readonly number[]; readonly givesCommand: boolean };
}

export interface Services {
  /** By role. */
  readonly lives: ReadonlyMap<string, ServiceLife>;
  /** By role. The logins of databases are found here. */
  readonly settings?: ReadonlyMap<
    string,
    {
      readonly environment: Readonly<Record<string, string>>;
      readonly command: readonly string[];
      /** It has a volume that it may write to. */
      readonly keepsFiles?: boolean;
      /** The service of which it is a replica under another name. */
      readonly twinOf?: string | undefined;
    }
  >;
  /**
   * Is called before the services start as processes. Returns what is not applied then, such as `volumes of api`.
   * Throws an `InfrastructureError` if the processes would be another system.
   */
  checkAsProcesses(): readonly string[];
  /** Of processes that would run an older build than the sources have. Such a run can't be valid. */
  outdatedBuilds?(): readonly string[];
  /** What keeps services from running as processes here. `undefined`: the target is written for processes. */
  reasonsForContainers?(): readonly string[] | undefined;
}
