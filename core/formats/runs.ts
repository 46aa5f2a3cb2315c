/**
 * Refuses a file that holds several runs, one after another. Each run has its own state, so no verdict on all of them
 * together means anything. A recorder that appends to its file leaves such files.
 */
import { NEMESIS, type Operation, type Process } from '../history/operation.ts';
import type { RecordedEvents } from './order.ts';
import { HistoryFormatError, type RawOperation } from './raw-operation.ts';

function secondRun(first: number, second: number): HistoryFormatError {
  const split = `Split the file before line ${second}, for example with head -n ${second - 1} and tail -n +${second}, and check each part`;
  return new HistoryFormatError(second, 'one run', `a second one here; the first begins on line ${first}. ${split}`);
}

/** Each run counts its operations anew. So an index comes back, and for the same client it is smaller than before. */
export function refuseIndexRestart({ operations, lines, indexes, isInOrder }: RecordedEvents): void {
  if (indexes !== 'all' || isInOrder) return;
  if (
    operations.every(({ index }, position) => position === 0 || index > (operations[position - 1] as Operation).index)
  )
    return;
  const seen = new Set<number>();
  const latest = new Map<Process, number>();
  let fellAt = 0;
  for (let position = 0; position < operations.length; position++) {
    const { index, process } = operations[position] as Operation;
    if (position > 0 && index < (operations[position - 1] as Operation).index) fellAt = position;
    if (fellAt > 0 && process !== NEMESIS && seen.has(index) && index < (latest.get(process) ?? -1))
      throw secondRun(lines[0] as number, lines[fellAt] as number);
    seen.add(index);
    latest.set(process, index);
  }
}

/** A recorder writes one array for a run. Only an index can show that several arrays are parts of the same run. */
export function refuseSecondArray([first, second]: readonly number[], indexes: RecordedEvents['indexes']): void {
  if (first === undefined || second === undefined || indexes === 'all') return;
  const advice = 'Check each array on its own, or join them if they are parts of one run';
  throw new HistoryFormatError(second, 'one run', `a second array here; the first begins on line ${first}. ${advice}`);
}

/** What Jepsen logs once a run, before its first operation or after its last. */
const runBoundary =
  /\bjepsen\S{0,100} ?[-:]? +(?:Running test|Relative time begins now|Run complete|Analyzing|Analysis complete|Everything looks good|Analysis invalid)/;

/** Follows a Jepsen log, line by line. */
export class LoggedRuns {
  #first: number | undefined;
  #isOver = false;
  readonly #seen = new Set<number>();
  #clients: number | undefined;
  /**
   * Clients whose operation had no known outcome. Jepsen gives such a client the next free number, and never uses the
   * old one again.
   */
  readonly #retired = new Map<number, { hasSuccessor: boolean }>();

  /** For each line that has no operation. */
  other(text: string): void {
    if (this.#first !== undefined && !this.#isOver) this.#isOver = runBoundary.test(text);
  }

  operation({ process, type }: RawOperation, line: number): void {
    const isRestart =
      typeof process === 'number' && type === 'invoke' && this.#retired.get(process)?.hasSuccessor === true;
    if (this.#isOver || isRestart) throw secondRun(this.#first as number, line);
    this.#first ??= line;
    if (typeof process !== 'number') return;
    if (!this.#seen.has(process)) this.#succeed(process);
    this.#seen.add(process);
    if (type === 'info') this.#retired.set(process, { hasSuccessor: false });
  }

  /** Jepsen adds the number of its clients, which are numbered from 0, to the number of a retired client. */
  #succeed(process: number): void {
    const before = this.#retired.get(process - (this.#clients ?? this.#countClients()));
    if (before === undefined) return;
    this.#clients ??= this.#countClients();
    // One client that goes on can't be told from two that never were active together.
    before.hasSuccessor = this.#clients > 1;
  }

  /** How many numbers from 0 were seen without a gap. */
  #countClients(): number {
    let clients = 0;
    while (this.#seen.has(clients)) clients++;
    return clients;
  }
}
