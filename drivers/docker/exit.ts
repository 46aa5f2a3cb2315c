/** Describes how a container's process ended, in the same form for every driver: the exit code or the signal's name. */
import { constants } from 'node:os';

/** The fields needed here of what `inspect` returns. */
export interface ContainerState {
  readonly ExitCode: number;
  readonly OOMKilled: boolean;
}

const signalBase = 128;

export function describeExit({ ExitCode, OOMKilled }: ContainerState, memoryMb: number | undefined): string {
  const signal = Object.entries(constants.signals).find(([, number]) => ExitCode === signalBase + number)?.[0];
  const exit = signal ?? String(ExitCode);
  return OOMKilled ? `${exit}, out of memory${memoryMb === undefined ? '' : `: its limit is ${memoryMb} MB`}` : exit;
}
