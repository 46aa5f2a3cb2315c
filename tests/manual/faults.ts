/** The page on faults. Its table of drivers comes from the functions that refuse a run before it starts. */
import type { MachinePart } from '../../core/contracts/driver.ts';
import type { Ability } from '../../core/contracts/found.ts';
import { neededRights } from '../../drivers/kubernetes/rights.ts';
import { type ResolvedConfig, UsageError } from '../../harness/config/index.ts';
import { registry } from '../../harness/registry.ts';
import { partsToBreak } from '../../harness/runs/prepare/parts-to-break.ts';
import { refuseOutOfReach } from '../../harness/runs/prepare/schedule.ts';
import type { Target } from '../../harness/system/index.ts';
import { abilitiesOf, defaultsOf, type Nemesis } from '../../nemesis/index.ts';
import { code, codes, link, paragraphs, prose, table } from './markdown.ts';

const { protocols } = registry;
const nemeses = registry.nemeses.filter(({ isOnlyPlanned }) => !isOnlyPlanned);

/** Each with the actions of which it needs one. */
const aimed = Object.fromEntries(nemeses.flatMap(({ name, needsOneOf }) => (needsOneOf ? [[name, needsOneOf]] : [])));

const neededOnMachine: Readonly<Record<MachinePart, string>> = {
  network: 'own networks',
  clock: 'own networks, libfaketime',
  disk: 'own networks, root',
  'disk-speed': 'own networks, root, the cgroup controller `io`',
};

const neededInCluster: Readonly<Record<Ability, readonly string[]>> = {
  pause: ['ptrace'],
  kill: ['ptrace', 'a restart policy'],
  stop: ['`delete pods`', 'a controller that replaces the pod'],
  packets: ['`NET_ADMIN`'],
  calls: ['`NET_ADMIN`'],
};

/** The page must not depend on what this machine allows. */
const drivers = registry.drivers.map((one) => (one.name === 'local' ? { ...one, obstacleTo: () => undefined } : one));

/** A driver that finds its nodes only attaches. Docker can do both. */
const setups = drivers.flatMap(({ name: driver, survey }) => [
  ...(survey === undefined ? [{ driver, attaches: false }] : []),
  ...(survey !== undefined || driver === 'docker' ? [{ driver, attaches: true }] : []),
]);
type Setup = (typeof setups)[number];

function isAccepted(nemesis: Nemesis, { driver, attaches }: Setup, target: object): boolean {
  const faults = [{ id: nemesis.name, nemesis: nemesis.name, atMs: 0, options: defaultsOf(nemesis) }];
  const config = { driver, network: 'own', nemeses: [] } as unknown as ResolvedConfig;
  try {
    if (attaches) refuseOutOfReach(faults, target as Target, config, nemeses);
    partsToBreak(faults, config, target as Target, { nemeses, drivers });
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

function support(nemesis: Nemesis, setup: Setup): string {
  const accepts = (target: object): boolean => isAccepted(nemesis, setup, target);
  const abilities = abilitiesOf(nemesis, defaultsOf(nemesis));
  if (!accepts({ ports: {} })) return accepts({ ports: {}, nodeFaults: {} }) ? '`nodeFaults`' : 'no';
  if (nemesis.breaks !== undefined)
    return `${neededOnMachine[nemesis.breaks]}${nemesis.needsNodeFaults ? '; or `nodeFaults`' : ''}`;
  if (setup.driver === 'kubernetes') return abilities.flatMap((one) => neededInCluster[one]).join(', ') || 'yes';
  if (setup.attaches && abilities.includes('packets')) return '`NET_ADMIN`, iptables';
  return accepts({}) ? 'yes' : '`ports`';
}

function protocolTable(): string {
  const rows = protocols
    .filter(({ standsForAny }) => standsForAny !== true)
    .map(({ name, actions }) => [
      code(name),
      ...Object.values(aimed).map((needed) => {
        if (needed.some((action) => actions.includes(action))) return 'yes';
        return needed.includes('lose-response') ? 'by turns' : 'no';
      }),
    ]);
  return table(['protocol', ...Object.keys(aimed).map((name) => link(name))], rows);
}

function needsOf(nemesis: Nemesis): string | false {
  const required = [...new Set(nemesis.requires?.(defaultsOf(nemesis)))];
  const needs = '**The [target](api.md#targetdefinition) needs:**';
  if (nemesis.observed === undefined) return required.length > 0 && `${needs} ${codes(required)}.`;
  return `${needs} nothing, if the load is a command or journeys. With ${code(nemesis.observed.unless)} in the target, or with another workload: ${codes(required)}.`;
}

const ofTrials = (): string =>
  paragraphs(
    '## Single kinds of trials',
    'These need a command, or journeys without a check. Each gets a trial wherever it is likeliest to do harm. `all` has `double-click`, `overlapping-retry` and `job-error`.',
    table(
      ['nemesis', 'its trial'],
      registry.nemeses
        .filter(({ isOnlyPlanned }) => isOnlyPlanned)
        .map(({ name, description }) => [code(name), description.replace(/^[^:]*: /, '')]),
    ),
  );

function section(nemesis: Nemesis): string {
  return paragraphs(
    `## ${nemesis.name}`,
    prose(nemesis.description) + (nemesis.once ? ' It happens at most once in a run.' : ''),
    `**Proof:** ${prose(nemesis.provenBy)}.`,
    needsOf(nemesis),
    table(
      ['option', 'default', 'meaning'],
      Object.entries(nemesis.options).map(([name, option]) => [
        code(name),
        option.default === '' ? '' : code(String(option.default)),
        prose(option.description),
      ]),
    ),
  );
}

export function faultsPage(): string {
  return paragraphs(
    '# Faults',
    '`--nemesis` chooses the faults of `harness test`. Options follow the name, and commas separate faults:',
    '    npx harness test --nemesis lost-response:count=1,kill:targets=leaders',
    'Each fault measures its own effect. Without that *proof*, the properties that it was meant to test are `unknown`. Where a fault works depends on the [protocol](#protocols) and the [driver](#drivers-and-permissions).',
    table(
      ['fault', 'what it does'],
      nemeses.map(({ name, description }) => [link(name), prose(description)]),
    ),
    '## Protocols',
    'Faults of nodes, partitions, delays, slow links and lost connections work with any protocol. These faults aim at single requests, so the proxy must understand the link:',
    protocolTable(),
    "A port that says `tcp`, or nothing, gets the row of the protocol that is recognised, or else that of `bytes`. There the proxy sees only *turns*: what one side sends until the other speaks. The column `error-burst` is about error responses, not resets. A fault that can't be aimed says so, and the verdict is then `unknown`.",
    '## Drivers and permissions',
    'What each fault needs with its default options. *Yes* means nothing more than the driver itself; with *no*, the run is refused before it starts. `npx harness doctor` examines your machine.',
    table(
      ['fault', ...setups.map(({ driver, attaches }) => code(attaches ? `${driver} --attach` : driver))],
      nemeses.map((nemesis) => [link(nemesis.name), ...setups.map((setup) => support(nemesis, setup))]),
    ),
    [
      '- *Own networks* are Linux network namespaces: `--network own`, or a target that names its `ports`.',
      '- `ports` and `nodeFaults` are properties of the [target](api.md#targetdefinition). Attached containers need [a little more](../guides/drivers.md) for faults of links.',
      "- With Docker, `NET_ADMIN` is a capability of your containers. In Kubernetes it is one of the harness's agent, which the namespace must admit. *ptrace* means that the agent may trace the pod's processes.",
      `- In Kubernetes, every run needs ${codes(neededRights)}.`,
      '- `random-pair` also needs whatever the faults that it draws need.',
    ].join('\n'),
    ...nemeses.map(section),
    ofTrials(),
  );
}
