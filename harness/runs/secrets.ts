/** Finds the secret variables of a run, and masks its results before they are stored and reported. */

import path from 'node:path';
import type { EffectsEvidence } from '../../core/evidence/effects.ts';
import type { TrafficRecord } from '../../core/evidence/index.ts';
import type { Operation } from '../../core/history/index.ts';
import { hasMask, Secrets } from '../../core/secrets/index.ts';
import type { ReportInput } from '../../reports/index.ts';
import { isTargetFile, type ResolvedConfig } from '../config/index.ts';
import { optionValuesOf, readVariables, type Target, variablesOfCommands } from '../system/index.ts';

/**
 * Without the target, it knows only the settings and the environment. What `start` gives the nodes, and what attached
 * ones have, is added when they are deployed.
 */
export function secretsOf(
  config: ResolvedConfig,
  target?: Partial<Target>,
  originals?: Iterable<readonly [string, string]>,
): Secrets {
  const nodes = target?.nodes?.(config).map(({ name }) => name) ?? [];
  const secrets = new Secrets([config.name, path.resolve(config.target), target?.name ?? '', ...nodes], originals);
  // A mask is named after the first variable that has its value. Those of the services are the same on every machine.
  for (const [role, { environment, command }] of servicesOf(config, target) ?? []) {
    secrets.learn(environment);
    secrets.learn({ [role]: command.join(' ') });
  }
  secrets.learn(config.targetOptions);
  secrets.learn(optionValuesOf(target ?? {}));
  // A service may also read such a file by itself.
  const files = [...(target?.project?.files ?? []), ...(isTargetFile(config.target) ? [config.target] : [])];
  for (const directory of new Set([...files.map((file) => path.dirname(file)), '.']))
    secrets.learn(dotEnvIn(directory));
  secrets.learn(process.env);
  learnFromCommands(secrets, target, config.command);
  return secrets;
}

/** An application, `--prepare` and the customer's command load files such as `.env.local` by themselves. */
function learnFromCommands(secrets: Secrets, target?: Partial<Target>, customer?: readonly string[]): void {
  // The target of a stored run has masks in place of its secrets.
  for (const variables of unlessUnreadable(() => variablesOfCommands(target?.project, customer), []))
    secrets.learn(Object.fromEntries(Object.entries(variables).filter(([, value]) => !hasMask(value))));
}

const servicesOf = ({ targetOptions }: ResolvedConfig, target: Partial<Target> | undefined) =>
  target?.services?.(optionValuesOf(target, targetOptions)).settings;

const dotEnvIn = (directory: string): Readonly<Record<string, unknown>> =>
  unlessUnreadable(() => readVariables(path.join(directory, '.env'), { outer: process.env }), {});

/** A dotenv file may be another program's, in another dialect or with other owners, and must not end the run. */
function unlessUnreadable<Result>(read: () => Result, otherwise: Result): Result {
  try {
    return read();
  } catch {
    return otherwise;
  }
}

/** Looks only at what comes from the wire, because to visit the whole record would cost as much as to write it. */
export function storedRequest(record: TrafficRecord, secrets: Secrets): TrafficRecord {
  const { mayBeIn } = secrets;
  const isSuspect =
    [record.path, record.name, record.key, record.step, record.idempotencyKey, record.fenceScope, record.problem].some(
      mayBeIn,
    ) ||
    record.ids?.some(mayBeIn) ||
    record.messages?.some(mayBeIn) ||
    record.published?.some(({ topic }) => mayBeIn(topic));
  return isSuspect ? secrets.stored(record) : record;
}

/** A lock's token is a value like any other to a checker, so names count only in the message of an error. */
export function storedOperation(operation: Operation, secrets: Secrets): Operation {
  const error = operation.error && secrets.stored(operation.error);
  return secrets.storedValues(error === operation.error ? operation : ({ ...operation, error } as Operation));
}

/** The verdict is final by now. */
export function maskedResults({ verdict, run, evidence }: ReportInput, secrets: Secrets): ReportInput {
  const { history, traffic, signals, effects, ...rest } = evidence;
  // The effects of an exploration must read as its accept file has them.
  const mask = <Data>(data: Data): Data => (evidence.exploration ? secrets.shown(data) : secrets.stored(data));
  // Both are long, and have been through `stored` on the way to their files.
  const isClean = secrets.originals.size === 0;
  return {
    verdict: mask(verdict),
    run: { ...secrets.shown(run), runDirectory: run.runDirectory },
    evidence: {
      ...mask(rest),
      ...(effects && { effects: maskedEffects(effects, secrets) }),
      history: isClean ? history : history.map((operation) => storedOperation(operation, secrets)),
      traffic: isClean ? traffic : traffic.map((record) => storedRequest(record, secrets)),
      signals,
    },
    mask: secrets.shown,
  };
}

/** The endings must read as the accept file has them, while `--rejudge` must be able to unmask the recording. */
function maskedEffects({ judged, ...rest }: EffectsEvidence, secrets: Secrets): EffectsEvidence {
  return { ...secrets.stored(rest), ...(judged && { judged: secrets.shown(judged) }) };
}
