/**
 * Finds what a user defined, and what can have no effect. It gets a note rather than a refusal.
 * A part that only this run doesn't need gets neither.
 */

import { defaultHeaderNames } from '../../../core/contracts/headers.ts';
import { membersOf } from '../../../core/contracts/loose-part.ts';
import { type ResolvedConfig, suggest } from '../../config/index.ts';
import { callsFor } from '../../workloads/index.ts';
import { ignoredOptions, mayHavePlan } from './observed.ts';
import type { PreparedRun } from './prepared-run.ts';

/** One sentence for each part of a user's target, without a full stop. */
export function partsWithoutEffect({
  config,
  registry,
  target,
  workload,
  absentRoles = [],
  unaskedCheckers = [],
}: PreparedRun): readonly string[] {
  const found = [...ignoredOptions(registry, { config, target, workload })];
  for (const { name } of unaskedCheckers) found.push(`only \`harness test\` asks the checker ${name}`);
  if (target.file === undefined) return found;
  const { client, operations, setup, teardown, options = {}, work = {} } = target;
  const add = (part: string, reason: string): void =>
    void found.push(`\`${part}\` of the target has no effect: ${reason}`);
  const addUnknown = (part: string, given: object, what: string, known: readonly string[]): void => {
    for (const name of Object.keys(given).filter((one) => !known.includes(one))) {
      const similar = suggest(name, known);
      add(`${part}.${name}`, `there is no such ${what}${similar === undefined ? '' : `; did you mean ${similar}?`}`);
    }
  };
  addUnknown('headerNames', target.headerNames ?? {}, 'part', Object.keys(defaultHeaderNames));
  for (const [part, schema] of Object.entries(registry.targetFields)) {
    const members = membersOf(schema);
    if (members !== undefined)
      addUnknown(part, (Reflect.get(target, part) as object | undefined) ?? {}, 'part', members);
  }
  const roles = target.nodes(config).map(({ role }) => role);
  for (const role of absentRoles) add(role, 'the namespace has no workload of that name');
  addUnknown('work', work, 'role', roles);
  for (const [part, reason] of registry.findIneffective.flatMap((find) => find(target, roles))) add(part, reason);
  for (const [name, { under = {} }] of Object.entries(options))
    addUnknown(
      `options.${name}.under`,
      under,
      'nemesis',
      registry.nemeses.map((nemesis) => nemesis.name),
    );
  const startsProject =
    config.attach === undefined &&
    registry.drivers.some(({ name, startsProjects }) => name === config.driver && startsProjects);
  if ((target.project?.outside.length ?? 0) > 0 && !startsProject)
    add('outside', 'it is for containers that --driver docker starts');
  if (target.clock !== undefined && target.nodeFaults !== undefined) add('clock', '`nodeFaults` reads the clocks');
  if (client !== undefined && (operations ?? client.workloads ?? setup ?? teardown) === undefined)
    add('client', 'there are no `operations` that could use it');
  for (const f of Object.keys(target.requests)) {
    const workloads = registry.workloads.filter(({ functions }) => Object.hasOwn(functions, f));
    if (workloads.every((workload) => callsFor(target, workload)?.operations[f] !== undefined))
      add(`requests.${f}`, 'a function of `operations` or of the client performs it instead');
  }
  return found;
}

type Reason = (run: PreparedRun) => string | false;

const onlyWith =
  (wanted: ResolvedConfig['driver']): Reason =>
  ({ config: { driver } }) =>
    driver !== wanted && `it is for --driver ${wanted}`;
const limitsContainers: Reason = (run) =>
  onlyWith('docker')(run) || (run.target.project !== undefined && 'the compose file sets the limits of its services');
const withoutFaults: Reason = ({ plan }) => plan.faults.length === 0 && 'the run has no faults';

const withoutPlan: Reason = ({ config, registry }) =>
  !mayHavePlan(config, registry) && 'the run has no plan of faults, as --nemesis all has';
const narrowsPlan: Reason = (run) => (run.isReplay ? 'a schedule is replayed as it is' : withoutPlan(run));

const withoutCustomers: Reason = ({ workload }) => workload.journeys === undefined && 'it is for commands and journeys';

const flagReasons: Readonly<Record<string, Reason>> = {
  'docker-base': onlyWith('docker'),
  'kube-context': onlyWith('kubernetes'),
  'kube-image': onlyWith('kubernetes'),
  'node-memory-mb': limitsContainers,
  'node-cpus': limitsContainers,
  'ssh-user': onlyWith('ssh'),
  'ssh-port': onlyWith('ssh'),
  'ssh-key': onlyWith('ssh'),
  'ssh-known-hosts': (run) => onlyWith('ssh')(run) || (run.config.ssh?.trustAnyHost === true && 'any host is trusted'),
  'ssh-trust-any-host': onlyWith('ssh'),
  'ssh-network': onlyWith('ssh'),
  'ssh-node': onlyWith('ssh'),
  'nemesis-interval': withoutFaults,
  budget: withoutPlan,
  only: narrowsPlan,
  skip: narrowsPlan,
  'keep-going': ({ config }) => config.repeat === 1 && 'there is no --repeat',
  'recover-within': ({ config }) => config.checkers?.includes('recovery') === false && '--checkers leaves out recovery',
  horizon: ({ workload }) => workload.journeys === undefined && 'it is for journeys',
  'accept-file': withoutCustomers,
  'allow-writes': withoutCustomers,
  reset: withoutCustomers,
  'kill-stores': withoutPlan,
  'crash-points': withoutPlan,
  'fail-fast': ({ workload, config, registry }) =>
    !(workload.journeys !== undefined && mayHavePlan(config, registry)) &&
    !['write', 'cas', 'txn'].some((f) => Object.hasOwn(workload.functions, f)) &&
    'only registers and transactions are judged during the load',
};

/** `given`: the flags on the command line. A file or the environment may hold settings for other runs too. */
export function flagsWithoutEffect(given: readonly string[], run: PreparedRun): readonly string[] {
  return Object.entries(flagReasons).flatMap(([flag, reasonIn]) => {
    const reason = given.includes(flag) && reasonIn(run);
    return reason === false ? [] : [`--${flag} has no effect: ${reason}`];
  });
}
