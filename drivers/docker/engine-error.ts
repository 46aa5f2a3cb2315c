/**
 * Turns an error of the container engine, or of the connection to it, into a message that says what happened and what
 * to do.
 */
import { InfrastructureError } from '../../core/util/infrastructure-error.ts';

interface Explanation {
  readonly matches: (error: Facts) => boolean;
  readonly cause: (address: string) => string;
  readonly advice: string;
}

interface Facts {
  /** The system's code for a failed connection. */
  readonly code: string | undefined;
  /** The HTTP status of the engine's response. */
  readonly status: number | undefined;
  readonly message: string;
}

const noEngineNeeded = 'or use --driver local, which needs none';

const explanations: readonly Explanation[] = [
  {
    matches: ({ code }) => code === 'ENOENT' || code === 'ECONNREFUSED',
    cause: (address) => `nobody answers at ${address}`,
    advice: `start Docker, point DOCKER_HOST at a running engine, ${noEngineNeeded}`,
  },
  {
    matches: ({ code }) => code === 'EACCES' || code === 'EPERM',
    cause: (address) => `this user may not use ${address}`,
    advice: `join the group docker (and log in again), run as root, ${noEngineNeeded}`,
  },
  {
    matches: ({ code, message }) => code === 'ABORT_ERR' || /abort|timed? ?out|no answer within/i.test(message),
    cause: (address) => `${address} accepts the connection and does not answer`,
    advice: `restart the engine, ${noEngineNeeded}`,
  },
  {
    matches: ({ message }) => /no space left on device|disk quota exceeded/i.test(message),
    cause: () => 'its disk is full',
    advice: '`docker system df` shows what uses it, `docker system prune` removes what is not in use',
  },
  {
    matches: ({ message }) => /non-overlapping IPv4 address pool|could not find an available/i.test(message),
    cause: () => 'it has no address range left for another network',
    advice: '`docker network prune` removes unused networks; `harness recover` removes those of killed runs',
  },
  {
    matches: ({ message }) => /port is already allocated|address already in use/i.test(message),
    cause: () => 'a port is taken',
    advice: 'leave out --base-port, so that the harness finds free ports',
  },
  {
    matches: ({ message }) => /iptables/.test(message),
    cause: () => 'its container may not filter packets: it needs cap_add: [NET_ADMIN], and iptables in its image',
    advice: 'start the containers with both, or choose faults that only pause or end nodes',
  },
  {
    // Programs that the harness runs in a container that is up already.
    matches: ({ message }) => /OCI runtime exec failed/i.test(message),
    cause: () => 'its image has no shell, or the harness may not run one there',
    advice: 'add a shell (`sh`) and iptables to the image, or choose faults that only pause or end nodes',
  },
  {
    matches: ({ message }) => /executable file not found|no such file or directory: unknown/i.test(message),
    cause: () => 'the image lacks the program that the node is started with',
    advice:
      'the base image (--docker-base) must have every program that the nodes start; `node` must be Node.js 26 or newer',
  },
];

export function explainEngineError(error: unknown, happened: string, address: string): InfrastructureError {
  if (error instanceof InfrastructureError) return error;
  const facts = factsOf(error);
  const explanation = explanations.find(({ matches }) => matches(facts));
  const message = facts.message.trim();
  if (explanation === undefined) {
    return new InfrastructureError(
      'deploy',
      `${happened}: ${message}`,
      '`docker info` and the log of the engine may say more',
      {
        cause: error,
      },
    );
  }
  return new InfrastructureError(
    'deploy',
    `${happened}: ${explanation.cause(address)} (${message})`,
    explanation.advice,
    {
      cause: error,
    },
  );
}

export function statusOf(error: unknown): number | undefined {
  return factsOf(error).status;
}

function factsOf(error: unknown): Facts {
  const fields: {
    readonly code?: unknown;
    readonly statusCode?: unknown;
    readonly json?: unknown;
    readonly message?: unknown;
  } = typeof error === 'object' && error !== null ? error : {};
  // The engine's own message, without the text that the client library puts before it.
  const body: { readonly message?: unknown } =
    typeof fields.json === 'object' && fields.json !== null ? fields.json : {};
  const message =
    typeof body.message === 'string'
      ? body.message
      : typeof fields.message === 'string'
        ? fields.message
        : String(error);
  return {
    code: typeof fields.code === 'string' ? fields.code : undefined,
    status: typeof fields.statusCode === 'number' ? fields.statusCode : undefined,
    message,
  };
}
