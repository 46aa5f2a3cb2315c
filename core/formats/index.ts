/**
 * Reads recorded histories in several formats: `history.jsonl` of this tool, EDN of Jepsen and Knossos, and Jepsen log
 * lines.
 *
 *     const { operations } = await readHistoryFile('runs/latest/history.jsonl')
 */

export { detectFormat, type HistoryFormat } from './beginning.ts';
export { looksIndependent, splitIndependent } from './independent.ts';
export type { Guess } from './infer/guesses.ts';
export { isPlainFailure } from './infer/missing-keys.ts';
export { parseExactly } from './jsonl.ts';
export type { EventList, OrderSource } from './order.ts';
export { HistoryFormatError } from './raw-operation.ts';
export { type HistoryReading, parseHistory, readHistoryChunks, readHistoryFile } from './read.ts';
