/**
 * How the history records an error that a client's function threw and that the harness doesn't know. Its code is that
 * of a response that makes no sense, so `thrownWhile` tells the two apart for the run, and the message for readers.
 */
import type { OperationError } from '../../../core/history/index.ts';

const beginnings = {
  connected: 'the client threw: ',
  disconnected: 'the client threw after its connection had ended: ',
} as const;

/** Did the client still have its connection, as far as the harness could see? */
export type ThrownWhile = keyof typeof beginnings;

export function thrownError(state: ThrownWhile, message: string) {
  return { code: 'unexpected-response', message: `${beginnings[state]}${message}`, thrownWhile: state } as const;
}

/** `undefined`: it is another kind of error. */
export function thrownWhile(error: OperationError | undefined): ThrownWhile | undefined {
  return (error as Partial<ReturnType<typeof thrownError>> | undefined)?.thrownWhile;
}
