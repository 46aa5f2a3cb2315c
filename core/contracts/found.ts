/** A system that runs already, and whose nodes a driver finds by itself. */

export interface FoundRole {
  readonly role: string;
  readonly count: number;
  /** Clients call the first. */
  readonly ports: readonly number[];
  readonly environment: Readonly<Record<string, string>>;
  readonly command: readonly string[];
}

export interface FoundSystem {
  /** For messages. */
  readonly place: string;
  /** The driver must attach in the context in which it has looked. */
  readonly context: string;
  readonly roles: readonly FoundRole[];
}

/** What the owners of a system may forbid, with the plainest faults that need each. */
export const abilities = {
  pause: 'pause',
  kill: 'kill',
  stop: 'restart',
  packets: 'partition',
  calls: 'faults of links and requests',
} as const;

export type Ability = keyof typeof abilities;

export type Obstacles = Map<Ability, { readonly reason: string; readonly advice: string }>;

export interface Attaching {
  /** What the run needs, each with the name of a fault that needs it. */
  readonly uses: ReadonlyMap<Ability, string>;
  readonly readyWithinMs: number;
  readonly signal: AbortSignal;
  /** A note that the verdict repeats. */
  readonly remark: (text: string) => void;
}
