/** Makes endings of what `storms` and `log-pattern` have found, so that a team can record and recheck those too. */
import assert from 'node:assert';
import { createHash } from 'node:crypto';
import { logPattern } from '../../../../checkers/log-pattern/index.ts';
import { storms } from '../../../../checkers/storms/index.ts';
import type { Ending, Exploration, Trial } from '../../../../core/evidence/exploration.ts';
import { type FaultRecord, factsOf, isFault, type RunEvidence } from '../../../../core/evidence/index.ts';
import { type RoleLink, sumIn } from '../../../../core/evidence/link-load.ts';
import { noEvidence } from '../../../../core/evidence/run.ts';
import { type StormFacts, storm } from '../../../../core/evidence/storm.ts';
import type { CheckResult, RunVerdict } from '../../../../core/history/index.ts';
import { defined } from '../../../../core/util/defined.ts';
import { checkLimits, type Run } from '../../../runs/index.ts';
import { unplaced } from '../../../trials/index.ts';
import type { NamedFaults } from './effects.ts';

export interface Violation extends Required<Pick<Ending, 'id' | 'checker' | 'summary' | 'command' | 'test'>> {
  /** The name of its fault or trial. */
  readonly cause: string;
  readonly multiplied?: NonNullable<Ending['multiplied']>;
  readonly fix?: NonNullable<Ending['fix']>;
}

/** A line of a log has no time, so no fault can be blamed for it. */
const anyFault = 'any fault';

const idOf = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 10);

type Data = Readonly<Record<string, unknown>>;

/** A violation of another lane or shard only names its ending, which that part has made already. */
const dataIn = ({ evidence }: CheckResult): readonly Data[] =>
  evidence.flatMap(({ kind, data }) => (kind === 'violation' && data?.['clause'] !== undefined ? [data] : []));

/**
 * The id of the ending for a violation of `storms`. Which link is the busiest during an outage varies from run to run.
 */
export const idOfStorm = ({ clause, from, to, callee }: Data): string =>
  clause === 'amplified' ? idOf(clause, from, to) : idOf(clause, callee);

export const isAmplified = (ofStorms: CheckResult): boolean =>
  dataIn(ofStorms).some(({ clause }) => clause === 'amplified');

export const needsMoreLoad = ({ evidence }: CheckResult): boolean =>
  evidence.some(({ data }) => data?.['needsMoreLoad'] === true);

export async function violationsIn(
  evidence: RunEvidence,
  { checkers }: Pick<RunVerdict, 'checkers'>,
): Promise<readonly Violation[]> {
  const [ofStorms, ofLogs] = [checkers[storms.name], checkers[logPattern.name]];
  return [
    ...(ofStorms?.verdict === 'invalid' ? await stormsIn(evidence, dataIn(ofStorms)) : []),
    ...(ofLogs?.verdict === 'invalid' ? complaintsIn(evidence) : []),
  ];
}

export interface JudgedStorm {
  readonly result: CheckResult;
  readonly violations: readonly Violation[];
  /** It would not pass even if all its violations were known. */
  readonly hasDoubts: boolean;
}

/** As soon as these faults are over. `undefined`: the run doesn't ask that checker. */
export async function judgeStorm(
  { seen, config }: Run,
  faults: readonly FaultRecord[],
): Promise<JudgedStorm | undefined> {
  const { nodes, traffic, cpu } = seen;
  const evidence = { ...noEvidence, workload: '', faults, nodes, ...defined({ linkLoad: traffic?.load(), cpu }) };
  if (config.checkers?.includes(storms.name) === false) return undefined;
  const result = await storms.check(evidence, checkLimits);
  const violations = await violationsIn(evidence, { checkers: { [storms.name]: result } });
  const rest = await withoutViolations(storms.name, result, evidence);
  return { result, violations, hasDoubts: rest.verdict !== 'valid' || needsMoreLoad(result) };
}

/** Those of a run that is judged again. The accept file has no say in them. */
export const storedViolationsIn = ({ endings, trials }: Exploration): readonly Violation[] =>
  endings.flatMap(({ id, checker, summary, command, test, trial, multiplied, fix }) => {
    const causes = [trial, ...trials.flatMap((one) => (one.endings.includes(id) ? one.name : []))];
    const common = { id, summary, command, test, ...defined({ multiplied, fix }) };
    return checker === undefined ? [] : causes.map((cause) => ({ ...common, checker, cause }));
  });

/** The checker names only the worst link of a storm. A known link must not hide the next, so it is asked again. */
async function stormsIn(evidence: RunEvidence, found: readonly Data[]): Promise<readonly Violation[]> {
  if (found.length === 0) return [];
  const { linkLoad, faults, effects } = evidence;
  assert(linkLoad, 'a judged storm has the load of its links');
  const recorded = (effects?.recording as NamedFaults | undefined)?.faults ?? [];
  const own = found.map(({ clause, fault, from, to }): Violation => {
    const { name: cause = anyFault, command = '', test = '' } = recorded.find(({ id }) => id === fault) ?? {};
    const [facts] = faults.flatMap((one) => (one.id === fault && factsOf(one, storm)) || []);
    const callee = facts?.callee;
    const link = linkLoad.links.find((one) => one.from === from && one.to === to);
    const common = {
      ...{ id: idOfStorm({ clause, from, to, callee }), checker: storms.name, cause, command, test },
      ...(clause !== 'no-recovery' &&
        defined({ fix: 'retry-budget' as const, multiplied: facts && link && multipliedOn(link, facts) })),
    };
    if (clause === 'amplified') return { ...common, summary: `retries amplify the load on ${from} → ${to}` };
    const harm = clause === 'metastable' ? 'retries keep the system down' : "the system doesn't recover";
    return { ...common, summary: `${harm} after an outage of ${callee}` };
  });
  const links = linkLoad.links.filter(
    (link) => !found.some(({ clause, from, to }) => clause === 'amplified' && link.from === from && link.to === to),
  );
  if (links.length === linkLoad.links.length) return own;
  const rest = { ...evidence, linkLoad: { ...linkLoad, links } };
  const further = dataIn(await storms.check(rest, checkLimits)).filter(({ clause }) => clause === 'amplified');
  return [...own, ...(await stormsIn(rest, further))];
}

function multipliedOn({ from, to, failed, failedConnects }: RoleLink, facts: StormFacts): Ending['multiplied'] {
  const { name, shape } = facts.loops?.[`${from}->${to}`]?.mostTried ?? {};
  // No line of the application's sends the reconnects of a driver.
  const areConnects = sumIn(failedConnects, facts.failing) > sumIn(failed, facts.failing);
  return name === undefined || areConnects ? undefined : { from, to, request: name, ...defined({ shape }) };
}

/** From the counts, because the checker quotes only the first lines of each kind. */
const complaintsIn = ({ output = [], nodes }: RunEvidence): readonly Violation[] =>
  output.flatMap(({ node, counts }) => {
    const role = nodes.find(({ name }) => name === node)?.role ?? node;
    return Object.keys(counts).map((meaning) => ({
      id: idOf(meaning, role),
      checker: logPattern.name,
      summary: `${role} printed ${meaning}`,
      cause: anyFault,
      command: '',
      test: '',
    }));
  });

export function withViolations(judged: Exploration, violations: readonly Violation[]): Exploration {
  if (violations.length === 0) return judged;
  const [{ name: journey } = assert.fail('a recording has a journey')] = judged.journeys;
  const unaimed: Trial = {
    name: `${journey}: ${anyFault}`,
    journey,
    failures: [unplaced('several', 'the faults of this run hit')],
    isRequired: false,
    status: 'made',
    endings: [],
    tries: 1,
    reached: 1,
  };
  const trialOf = ({ cause }: Violation): Trial =>
    judged.trials.find(({ name }) => name === cause || name === `${journey}: ${cause}`) ?? unaimed;
  const idsAt = (trial: Trial): readonly string[] => [
    ...new Set(violations.flatMap((one) => (trialOf(one) === trial ? one.id : []))),
  ];
  const endings = [...Map.groupBy(violations, ({ id }) => id).values()].flatMap(([first]): Ending | [] => {
    if (first === undefined) return [];
    const { cause: _, ...own } = first;
    return {
      ...own,
      ...{ journey, kind: 'check', trial: trialOf(first).name, isConfirmed: true, told: 'no answer' },
      ...{ steps: [], same: [], without: [], with: [], ignorable: [], retries: false, foundAfterMs: 0 },
    };
  });
  const byChance = idsAt(unaimed);
  return {
    ...judged,
    endings: [...judged.endings, ...endings],
    trials: [
      ...judged.trials.map((trial) => ({ ...trial, endings: [...trial.endings, ...idsAt(trial)] })),
      ...(byChance.length > 0 ? [{ ...unaimed, endings: byChance, byChance }] : []),
    ],
  };
}

/** What is left of a checker's result if all its violations are known. Those of `storms` have hidden its doubts. */
export async function withoutViolations(
  checker: string,
  result: CheckResult,
  evidence: RunEvidence,
): Promise<CheckResult> {
  // Other lanes may have made all the storms.
  if (checker !== storms.name || !evidence.faults.some((one) => isFault(one, storm)))
    return { ...result, verdict: 'valid' };
  const faults = evidence.faults.map((one) =>
    dataIn(result).some(({ fault }) => fault === one.id)
      ? { ...one, facts: { ...one.facts, max: Number.MAX_SAFE_INTEGER } }
      : one,
  );
  const rest = await storms.check({ ...evidence, faults }, checkLimits);
  return rest.verdict === 'invalid' ? { ...rest, verdict: 'valid' } : rest;
}
