/**
 * Records the history of a run: gives each entry an index and a time, writes it to the file, and keeps it in memory for
 * the checkers. It throws on entries that are impossible in a history. Otherwise a bug in the harness could later look
 * like a violation.
 *
 *     const recorder = createRecorder({ path: 'history.jsonl', now });
 *     recorder.append({ process: 0, type: 'invoke', f: 'read', value: null, key: 'r-1' });
 *     recorder.append({ process: 0, type: 'ok', f: 'read', value: 3, key: 'r-1', node: 'order-2' });
 *     await recorder.close();
 */
import type { Draft } from '../util/draft.ts';
import { openJsonLines } from './jsonl.ts';
import { NEMESIS, type Operation } from './operation.ts';

/** An entry before the recorder adds its index and time. */
export type OperationEntry = Omit<Operation, 'index' | 'time'>;

/** Gives each entry of a history its index and time. */
export interface Recorder {
  /** Records an entry with the current time. Returns it with its index and time. */
  append(entry: OperationEntry): Operation;
  /** The history so far. This array grows; copy it if you need the present state. */
  readonly operations: readonly Operation[];
  /**
   * Completes every open client operation as `info` with the code `interrupted`. Their outcome stays unknown, because
   * the run stops.
   */
  interrupt(message: string): void;
  /** Passes all entries to the operating system, so that they survive the end of this process. */
  flush(): Promise<void>;
  /** Calls `interrupt`, and waits until all entries are on disk. */
  close(): Promise<void>;
}

/** The file and the clock of a recorder. */
export interface RecorderOptions {
  /** The file to write. Absent: the history is only in memory. */
  readonly path?: string;
  /** Nanoseconds since the run began, monotonic. */
  readonly now: () => number;
  /** What the file gets in place of an operation, for example without its secrets. Absent: the operation. */
  readonly inFile?: (operation: Operation) => Operation;
}

/** Begins a history, which is kept in memory and, with `path`, written to a file. */
export function createRecorder(options: RecorderOptions): Recorder {
  const { path, now, inFile } = options;
  const file = path === undefined ? undefined : openJsonLines(path);
  const operations: Operation[] = [];
  const open = new Map<number, Operation>();
  const retired = new Set<number>();
  let lastTime = 0;

  const check = (entry: OperationEntry, time: number): void => {
    if (!Number.isSafeInteger(time) || time < lastTime) {
      throw new Error(
        `the clock of the history must give whole nanoseconds and never go back: it was ${lastTime} and is ${time}`,
      );
    }
    const { process, type } = entry;
    if (process === NEMESIS) return;
    if (type === 'invoke') {
      if (open.has(process)) throw misuse(entry, 'its previous operation has not completed');
      if (retired.has(process)) throw misuse(entry, 'its number was retired by an earlier `info`');
      return;
    }
    const invocation = open.get(process);
    if (invocation === undefined) throw misuse(entry, 'it has no open operation');
    if (invocation.f !== entry.f || invocation.key !== entry.key) {
      throw misuse(entry, `its open operation is ${invocation.f} of ${invocation.key ?? 'no key'}`);
    }
  };

  const append = (entry: OperationEntry): Operation => {
    const time = now();
    check(entry, time);
    const operation = operationOf(entry, operations.length, time);
    file?.append(inFile?.(operation) ?? operation);
    operations.push(operation);
    lastTime = time;
    const { process, type } = operation;
    if (process !== NEMESIS) {
      if (type === 'invoke') open.set(process, operation);
      else open.delete(process);
      if (type === 'info') retired.add(process);
    }
    return operation;
  };

  const interrupt = (message: string): void => {
    for (const { process, f, value, key } of [...open.values()]) {
      append({
        process,
        type: 'info',
        f,
        value,
        error: { code: 'interrupted', message },
        ...(key === undefined ? {} : { key }),
      });
    }
  };

  return {
    append,
    operations,
    interrupt,
    flush: async () => file?.flush(),
    close: async () => {
      interrupt('The history was closed before the operation completed.');
      await file?.close();
    },
  };
}

function misuse(entry: OperationEntry, reason: string): Error {
  return new Error(`process ${entry.process} cannot record ${entry.type} ${entry.f}: ${reason}`);
}

/** Puts properties in a fixed order and leaves out absent ones. So lines are easy to compare, and files stay small. */
function operationOf(entry: OperationEntry, index: number, time: number): Operation {
  const { process, type, f, value, error, node, key, intended } = entry;
  // JSON has no `undefined`, and the history in memory must be equal to the one on disk.
  const operation: Draft<Operation> = { index, time, process, type, f, value: value ?? null };
  if (key !== undefined) operation.key = key;
  if (node !== undefined) operation.node = node;
  if (error !== undefined) operation.error = error;
  if (intended !== undefined) operation.intended = intended;
  return operation;
}
