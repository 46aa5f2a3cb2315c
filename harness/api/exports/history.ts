/** `seamproof/history`: reads and writes histories and the other records of a run. Released names must not change. */

export type { FenceRefusal, ReplicaCell } from '../../../core/evidence/fencing.ts';
export { compareVersions, referenceRefusal } from '../../../core/evidence/fencing.ts';
export type {
  Complaint,
  FaultRecord,
  LogRecord,
  NodeOutput,
  RunControl,
  RunEvidence,
  RunWindow,
  SignalSample,
  TrafficRecord,
} from '../../../core/evidence/index.ts';
export { hasRole } from '../../../core/evidence/nodes-by-name.ts';
export type { LedgerOrder, LedgerPayment, LedgerStock, OrderStatus } from '../../../core/evidence/orders.ts';
export type { RetryPromise, RetryStormFacts } from '../../../core/evidence/retries.ts';
export {
  detectFormat,
  type HistoryFormat,
  HistoryFormatError,
  type HistoryReading,
  looksIndependent,
  parseHistory,
  readHistoryFile,
  splitIndependent,
} from '../../../core/formats/index.ts';
export type {
  CheckResult,
  CompletionType,
  ErrorCode,
  ErrorDefinition,
  Evidence,
  JsonLines,
  JsonLinesFile,
  Operation,
  OperationEntry,
  OperationError,
  OperationType,
  Process,
  RecordedHistory,
  Recorder,
  RecorderOptions,
  RunVerdict,
  Verdict,
} from '../../../core/history/index.ts';
export {
  createRecorder,
  errorRegistry,
  isDefinite,
  mergeVerdicts,
  NEMESIS,
  openJsonLines,
  parseOperation,
  problemTypePrefix,
  readHistory,
  readJsonLines,
} from '../../../core/history/index.ts';
export type { Ledger } from './ledger.ts';
