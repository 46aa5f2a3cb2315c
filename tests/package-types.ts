/**
 * A program that uses every type of the package, imported as users import it: through the entries of package.json,
 * whatever file is behind them. It is compiled and never run. `npm run typecheck` fails when a type or a field was
 * renamed or removed, when a value needs a field that it didn't need before, and when a field that was always there may
 * now be absent.
 */
import type {
  AbortedRead,
  Call,
  Checker,
  CheckLimits,
  LinearizabilityOptions,
  LinearizabilityResult,
  MinimalSubHistory,
  Model,
  ModelName,
  NamedCall,
  OnlineLinearizability,
  ParallelOptions,
  PartialLinearization,
  UnknownReason,
} from 'seamproof/checkers';
import type { UsageError, UserConfig } from 'seamproof/config';
import type {
  CheckResult,
  Complaint,
  CompletionType,
  ErrorCode,
  ErrorDefinition,
  Evidence,
  FaultRecord,
  FenceRefusal,
  HistoryFormat,
  HistoryFormatError,
  HistoryReading,
  JsonLines,
  JsonLinesFile,
  Ledger,
  LedgerOrder,
  LedgerPayment,
  LedgerStock,
  LogRecord,
  NodeOutput,
  Operation,
  OperationEntry,
  OperationError,
  OperationType,
  OrderStatus,
  Process,
  RecordedHistory,
  Recorder,
  RecorderOptions,
  ReplicaCell,
  RetryPromise,
  RetryStormFacts,
  RunControl,
  RunEvidence,
  RunVerdict,
  RunWindow,
  SignalSample,
  TrafficRecord,
  Verdict,
} from 'seamproof/history';
import type {
  Addresses,
  DeploymentOptions,
  Placement,
  Request,
  Requests,
  StartCommand,
  StartOptions,
  TargetDefinition,
  ErrorCode as TargetErrorCode,
  Ledger as TargetLedger,
  LogRecord as TargetLogRecord,
  TargetNode,
  TrafficRecord as TargetTrafficRecord,
} from 'seamproof/target';

type RequiredKeys<T> = { [Key in keyof T]-?: Record<never, never> extends Pick<T, Key> ? never : Key }[keyof T];

/** Exactly the required fields of `T`, and apart from them any of its optional ones. */
interface Fields<T> {
  readonly required: Pick<T, RequiredKeys<T>>;
  readonly optional: Partial<Omit<T, RequiredKeys<T>>>;
}

/** Every member of a union, each once: for unions that programs are expected to handle completely. */
type Every<Member extends PropertyKey> = Readonly<Record<Member, true>>;

// --- seamproof/history
// ------------------------------------------------------------------------------------------------------------

export const verdict: Every<Verdict> = { valid: true, invalid: true, unknown: true };
export const completion: Every<CompletionType> = { ok: true, fail: true, info: true };
export const operationType: Every<OperationType> = { invoke: true, ok: true, fail: true, info: true };
export const format: Every<HistoryFormat> = { jsonl: true, edn: true, 'jepsen-log': true };
export const orderStatus: Every<OrderStatus> = {
  PENDING: true,
  RESERVED: true,
  CONFIRMED: true,
  CANCELLING: true,
  REJECTING: true,
  CANCELLED: true,
  REJECTED: true,
};
export const processes: readonly Process[] = [0, 'nemesis'];
export const errorCodes: readonly ErrorCode[] = [
  'invalid-request',
  'missing-idempotency-key',
  'idempotency-key-reused',
  'idempotency-key-in-flight',
  'not-found',
  'cas-mismatch',
  'insufficient-stock',
  'payment-declined',
  'not-cancellable',
  'not-leader',
  'overloaded',
  'unavailable',
  'fenced',
  'indeterminate',
  'connection-refused',
  'connection-lost',
  'timeout',
  'unexpected-response',
  'server-error',
  'interrupted',
];
export const errorDefinition: Fields<ErrorDefinition> = { required: { definite: true, description: '' }, optional: {} };
export const operationError: Fields<OperationError> = { required: { code: 'timeout', message: '' }, optional: {} };
export const operation: Fields<Operation> = {
  required: { index: 0, time: 0, process: 0, type: 'invoke', f: 'write', value: 1 },
  optional: { error: operationError.required, node: 'store-1', key: 'x', intended: 0 },
};
export const entry: Fields<OperationEntry> = {
  required: { process: 0, type: 'ok', f: 'write', value: 1 },
  optional: { error: operationError.required, node: 'store-1', key: 'x', intended: 0 },
};
export const lineOf = ({ line, message, name }: HistoryFormatError): string => `${name} ${line.toFixed()} ${message}`;
export const reading: Fields<HistoryReading> = {
  required: { format: 'jsonl', operations: [operation.required], lines: [1], warnings: [''] },
  optional: {},
};
export const recorded: Fields<RecordedHistory> = {
  required: { operations: [operation.required] },
  optional: { torn: '{' },
};
export const jsonLines: Fields<JsonLines<Operation>> = {
  required: { values: [operation.required] },
  optional: { torn: '{' },
};
export const jsonLinesFile: Fields<JsonLinesFile> = {
  required: {
    path: '',
    append: (_value: unknown) => undefined,
    flush: async () => undefined,
    close: async () => undefined,
  },
  optional: {},
};
export const recorder: Fields<Recorder> = {
  required: {
    append: (appended: OperationEntry): Operation => ({ ...appended, index: 0, time: 0 }),
    operations: [operation.required],
    interrupt: (_message: string) => undefined,
    flush: async () => undefined,
    close: async () => undefined,
  },
  optional: {},
};
export const recorderOptions: Fields<RecorderOptions> = {
  required: { now: () => 0 },
  optional: { path: 'history.jsonl' },
};
export const traffic: Fields<TrafficRecord> = {
  required: {
    id: 0,
    edge: 'order-1->replica-1',
    from: 'order-1',
    to: 'replica-1',
    method: 'GET',
    path: '/',
    requestBytes: 0,
    responseBytes: 0,
    receivedAt: 0,
    endedAt: 0,
    outcome: 'completed',
    faults: ['held'],
  },
  optional: {
    kind: 'effect',
    key: 'x',
    idempotencyKey: '',
    fenceScope: '',
    fencingToken: 1,
    attempt: 1,
    round: 1,
    requestDigest: '',
    failedBodyDigest: '',
    responseDigest: '',
    status: 200,
    problem: 'fenced',
    forwardedAt: 0,
    respondedAt: 0,
  },
};
export const trafficOutcome: Every<TrafficRecord['outcome']> = {
  completed: true,
  'caller-closed': true,
  'callee-closed': true,
  'callee-refused': true,
  dropped: true,
};
export const log: Fields<LogRecord> = {
  required: { node: 'order-1', event: 'fence.rejected', fields: { token: 1 }, line: '' },
  optional: { wallMs: 0 },
};
export const complaint: Fields<Complaint> = {
  required: { meaning: '', line: '', lineNumber: 1, before: [''], after: [''] },
  optional: {},
};
export const output: Fields<NodeOutput> = {
  required: { node: 'order-1', lines: 1, counts: { panic: 1 }, complaints: [complaint.required] },
  optional: {},
};
export const fenceRefusal: Fields<FenceRefusal> = {
  required: { status: 412, logged: true },
  optional: { problem: 'fenced' },
};
export const signal: Fields<SignalSample> = {
  required: { time: 0, node: 'order-1', name: 'leader_changes_total' },
  optional: { answeredAt: 0, labels: { role: 'order' }, value: 1 },
};
export const fault: Fields<FaultRecord> = {
  required: {
    id: 'kill-1',
    nemesis: 'kill',
    targets: ['order-1'],
    startedAt: 0,
    proofs: [{ claim: '', holds: true, detail: '' }],
    facts: { token: 1 },
  },
  optional: { healedAt: 0 },
};
export const runWindow: Fields<RunWindow> = { required: { name: 'faults', from: 0, to: 1 }, optional: {} };
export const windowName: Every<RunWindow['name']> = {
  deploy: true,
  'warm-up': true,
  'clean-before': true,
  faults: true,
  'clean-after': true,
  quiesce: true,
  'final-reads': true,
};
export const order: Fields<LedgerOrder> = {
  required: {
    orderId: 'o-1',
    status: 'CONFIRMED',
    amountCents: 1,
    items: [{ sku: 'sku-1', quantity: 1 }],
    transitions: [{ status: 'PENDING', hlc: '1' }],
    ageMs: 0,
    idempotencyKey: '',
  },
  optional: {},
};
export const payment: Fields<LedgerPayment> = {
  required: {
    orderId: 'o-1',
    records: [{ kind: 'capture', idempotencyKey: '', amountCents: 1, hlc: '1' }],
    voided: false,
  },
  optional: {},
};
export const stock: Fields<LedgerStock> = {
  required: {
    sku: 'sku-1',
    initial: 1,
    available: 0,
    reserved: 0,
    sold: 1,
    reservations: [{ orderId: 'o-1', quantity: 1, state: 'committed' }],
  },
  optional: { oversoldUnits: 0 },
};
export const cell: Fields<ReplicaCell> = {
  required: { replica: 'replica-1', key: 'x', version: [1, 1, 'order-1'], value: 1 },
  optional: {},
};
export const ledger: Fields<Ledger> = {
  required: {
    orders: [order.required],
    payments: [payment.required],
    events: [{ orderId: 'o-1', type: 'confirmed', hlc: '1' }],
    cells: [cell.required],
    readQuorum: 2,
  },
  optional: { stock: [stock.required], unchangedForMs: 0, unrest: '' },
};
export const control: Fields<RunControl> = {
  required: { bug: 'retry-without-budget', traffic: [traffic.required], faults: [fault.required] },
  optional: {},
};
export const evidence: Fields<RunEvidence> = {
  required: {
    history: [operation.required],
    traffic: [traffic.required],
    logs: [log.required],
    faults: [fault.required],
    windows: [runWindow.required],
    signals: [signal.required],
    nodes: [{ name: 'replica-1', role: 'replica' }],
    replicas: ['replica-1'],
    workload: 'orders',
    nemeses: ['kill'],
  },
  optional: {
    attached: true,
    output: [output.required],
    ledger: ledger.required,
    target: { fenceRefusal: fenceRefusal.required },
    control: control.required,
  },
};
export const retryPromise: Fields<RetryPromise> = {
  required: {
    edge: { fromRole: 'order', toRole: 'payment' },
    attemptsMax: 1,
    budgetShare: 1,
    budgetFloorPerSecond: 1,
    budgetWindowMs: 1,
    timeoutMs: 1,
    longestBackoffMs: 1,
    onTimeMs: 1,
  },
  optional: {},
};
export const storm: Fields<RetryStormFacts> = {
  required: {
    ...retryPromise.required,
    clientProcesses: 1,
    capacityPerSecond: 1,
    offeredPerSecond: 1,
    stallStartedAt: 0,
    stallEndedAt: 1,
    graceMs: 1,
  },
  optional: { control: { amplification: 1, bounded: true, recovered: true, recoveryMs: 1 } },
};
export const found: Fields<Evidence> = {
  required: { summary: '', kind: 'violation' },
  optional: { operations: [0], logLines: [{ node: 'order-1', line: '' }], traffic: [0], data: { token: 1 } },
};
export const evidenceKind: Every<Evidence['kind']> = { violation: true, proof: true, context: true };
export const checked: Fields<CheckResult> = {
  required: { verdict: 'valid', question: '', summary: '', examined: { operations: 1 }, evidence: [found.required] },
  optional: {},
};
export const runVerdict: Fields<RunVerdict> = {
  required: { schemaVersion: 1, verdict: 'valid', summary: '', checkers: { saga: checked.required } },
  optional: { notExercised: { saga: checked.required } },
};

// --- seamproof/checkers
// -----------------------------------------------------------------------------------------------------------

export const limits: Fields<CheckLimits> = { required: { timeMs: 10_000, memoryBytes: 1e9 }, optional: {} };
export const checker: Fields<Checker> = {
  required: {
    name: 'mine',
    question: '',
    check: ({ history }: RunEvidence, { timeMs }: CheckLimits): CheckResult => ({
      ...checked.required,
      examined: { operations: history.length, timeMs },
    }),
  },
  optional: { clauses: ['lost'], applies: ({ workload }: RunEvidence) => workload === 'orders', subject: 'pipeline' },
};
export const call: Fields<Call> = { required: { f: 'write', input: 1, output: 1 }, optional: { key: 'x' } };
export const modelNames: readonly ModelName[] = ['register', 'cas-register'];
export const model: Fields<Model<number>> = {
  required: {
    name: 'mine',
    description: '',
    functions: ['add'],
    init: (initial: unknown) => Number(initial),
    step: (state: number, { input }: Call) => state + Number(input),
    canonical: String,
    describeState: String,
    describeCall: ({ f }: Call) => f,
  },
  optional: {
    initially: { form: 'a number', fits: (initial: unknown) => typeof initial === 'number' },
    problem: (_call: Call) => undefined,
    nature: (_call: Call) => 'update',
    partition: ({ key }: Call) => key,
    finer: { without: ['add'], partition: () => '' },
    specialize: (_calls: readonly Call[]) => ({ model: model.required, stateFor: (state: number) => state }),
    asRegister: ({ output: value }: Call) => ({ kind: 'read', value }),
    collection: { order: 'fifo', as: () => ({ kind: 'empty' }) },
  },
};
export const options: Fields<LinearizabilityOptions<number>> = {
  required: { model: model.required, limits: limits.required },
  optional: { initial: 0, evidence: 'full', nilReads: 'value', failedCas: 'ignore' },
};
export const parallel: Fields<ParallelOptions<number>> = {
  required: { model: model.required, limits: limits.required },
  optional: { initial: 0, evidence: 'none', nilReads: 'any', failedCas: 'observe', workers: 1 },
};
export const unknownReason: Every<UnknownReason['kind']> = {
  'invalid-history': true,
  vacuous: true,
  'time-limit': true,
  'memory-limit': true,
};
export const unknownReasons: readonly UnknownReason[] = [
  { kind: 'invalid-history', message: '', index: 0, position: 0 },
  { kind: 'time-limit', message: '' },
];
export const namedCall: Fields<NamedCall> = {
  required: { invocation: 0, process: 0, description: '' },
  optional: { completion: 1 },
};
export const partial: Fields<PartialLinearization> = {
  required: { calls: [namedCall.required], state: '' },
  optional: {},
};
export const minimal: Fields<MinimalSubHistory> = {
  required: { core: [namedCall.required], context: [namedCall.required], verified: true },
  optional: {},
};
export const abortedRead: Fields<AbortedRead> = {
  required: { read: namedCall.required, write: namedCall.required },
  optional: {},
};
export const result: Fields<LinearizabilityResult> = {
  required: {
    verdict: 'invalid',
    summary: '',
    examined: {
      operations: 1,
      ok: 1,
      fail: 0,
      info: 0,
      constraining: 1,
      partitions: 1,
      configurations: 1,
      mostHeld: 1,
    },
  },
  optional: {
    reason: { kind: 'vacuous', message: '' },
    key: 'x',
    firstImpossible: namedCall.required,
    longestPartials: [partial.required],
    minimalSubHistory: [0, 1],
    minimal: minimal.required,
    abortedReads: [abortedRead.required],
  },
};
export const online = (checking: OnlineLinearizability<number>): LinearizabilityResult => {
  const undecided: ReadonlyMap<string | undefined, UnknownReason> = checking.undecided;
  return undecided.size === 0 ? (checking.append(operation.required) ?? checking.end()) : checking.end();
};

// --- seamproof/config
// -------------------------------------------------------------------------------------------------------------

export const userConfig: UserConfig = {
  target: './target.ts',
  workload: 'registers',
  nemesis: 'none',
  time: '3s',
  rate: 50,
};
export const nameOf = ({ name }: UsageError): 'UsageError' => name;

// --- seamproof/target
// -------------------------------------------------------------------------------------------------------------

export const addresses: Addresses = new Map([['store-1', 'http://127.0.0.1:7101']]);
export const deployment: Fields<DeploymentOptions> = {
  required: { replicas: 3, readQuorum: 2, writeQuorum: 2, leaseMs: 1, inventoryConsistency: 'linearizable' },
  optional: { bug: '', faultKey: '', targetOptions: { size: 1 } },
};
export const startOptions: Fields<StartOptions> = {
  required: { ...deployment.required, targetOptions: { size: 1 } },
  optional: { bug: '', faultKey: '' },
};
export const node: Fields<TargetNode> = { required: { name: 'store-1', role: 'store' }, optional: {} };
export const command: Fields<StartCommand> = { required: { argv: ['node'], env: { PORT: '1' } }, optional: {} };
export const placement: Fields<Placement> = {
  required: {
    host: '127.0.0.1',
    port: 7101,
    dataDirectory: '',
    nodeExecutable: 'node',
    pathOf: (file: string) => file,
    peers: (_role: string) => addresses,
  },
  optional: {},
};
export const request: Fields<Request> = {
  required: { method: 'GET', path: '/' },
  optional: {
    idempotencyKey: '',
    body: { value: 1 },
    headers: { accept: 'application/json' },
    statuses: { 404: 'ok', 409: 'cas-mismatch' },
    accept: ({ value }: Readonly<Record<string, unknown>>, status: number) => (status === 404 ? null : value),
  },
};
export const requests: Requests = {
  read: ({ f, key, value, process }) => ({ method: 'GET', path: `/${f}/${key}/${value}/${process}` }),
};
export const targetErrorCodes: readonly TargetErrorCode[] = ['timeout'];
export const target: Fields<TargetDefinition> = {
  required: {
    name: 'store',
    nodes: { store: 3 },
    clientRole: 'store',
    start: (_node: TargetNode, { port }: Placement, { targetOptions }: StartOptions): StartCommand => ({
      argv: ['node', `${targetOptions['size']}`],
      env: { PORT: `${port}` },
    }),
  },
  optional: {
    description: '',
    calls: { store: ['store'] },
    ready: '/ready',
    files: ['store.mjs'],
    options: { size: { default: 1, description: '' } },
    settings: ['lease'],
    retries: { ...retryPromise.required, brokenBy: '' },
    work: { store: async (_url: string, _signal: AbortSignal) => true },
    requests,
    classify: (_method: string, _path: string) => ({ kind: 'effect', key: 'x' }),
    headerNames: { idempotencyKey: 'idempotency-key' },
    parseLog: (_node: string, _line: string): TargetLogRecord => log.required,
    metricsPath: '/metrics',
    leaderScope: '',
    leaseKey: '',
    replicaRole: 'store',
    fenceRefusal: fenceRefusal.required,
    leader: async (_addresses: Addresses) => ({ node: 'store-1', token: 1 }),
    replicaTokens: async (_addresses: Addresses) => new Map([['store-1', 1]]),
    unrest: async (_addresses: Addresses) => undefined,
    keysOfInterest: (records: readonly TargetTrafficRecord[]) => records.map(({ path }) => path),
    finalReads: async (
      _addresses: Addresses,
      _keys: readonly string[],
      _options: DeploymentOptions,
    ): Promise<TargetLedger> => ledger.required,
  },
};
