// Who may import whom. `scripts/check-boundaries.mjs` runs this and makes sure that something was looked at.
// Tests may reach across folders for real parts; what ships may not.

const folders = require('./tsconfig.json').include.filter((entry) => !entry.includes('*'));
const ours = `^(${folders.join('|')})/`;
const aTest = '(\\.test\\.ts$|/test-support/|^tests/)';

/** All of core/ but the contracts, through which faults act on a live system. */
const data = '^core/(?!contracts/)';

/** A folder or file that is named after a domain or a protocol. */
const domain =
  '(?:^|/)(orders|fencing|retries|(?<=protocols/|^harness/workloads/client/)(?:amqp|http1|nats|http2|kafka|mongodb|mysql|postgres|redis|smtp|tcp))(?:/|\\.ts$)';
/** They put the rings together: the list of everything, and what the package exports. */
const joints = ['^harness/registry\\.ts$', '^harness/api/exports/', '^checkers/every-checker\\.ts$'];

/** Files under `from` may, of our own, import only what matches one of `allowed`. */
const onlyFrom = (name, comment, from, allowed, exceptions = []) => ({
  name,
  comment,
  severity: 'error',
  from: { path: from, pathNot: [aTest, ...exceptions] },
  to: { path: ours, pathNot: allowed },
});

const testParts = [
  'verdict',
  'budget',
  'coverage',
  'inject',
  'drive',
  'findings',
  'parts',
  'plan',
  'customers',
  'several',
];

/** The parts of a tree import only those before them, and are imported only through their `index.ts`. */
const layered = (tree, parts, exceptions = []) => [
  ...parts.map((part, at) => ({
    name: 'explorer-imports-run-one-way',
    comment: `${tree}/index.ts lists its parts in their order.`,
    severity: 'error',
    from: { path: `^${tree}/${part}/`, pathNot: aTest },
    to: {
      path: `^${tree}/`,
      pathNot: [`^${tree}/${part}/`, ...parts.slice(0, at).map((one) => `^${tree}/${one}/index\\.ts$`)],
    },
  })),
  {
    name: 'explorer-is-behind-its-index',
    comment: 'What others may use of it stands in one place.',
    severity: 'error',
    from: { path: ours, pathNot: [`^${tree}/`, aTest, ...exceptions] },
    to: { path: `^${tree}/`, pathNot: `^${tree}/index\\.ts$` },
  },
];

/** Each imports only those before it. */
const harnessFolders = [
  'user-code',
  'config',
  'workloads',
  'system',
  'runs',
  'rulings',
  'plan',
  'customers',
  'learn',
  'trials',
  'commands',
  'api',
  'cli',
];
const commands = ['check', 'test'];

const rulesOfHarnessFolder = (folder, at) => [
  {
    name: 'harness-imports-run-one-way',
    comment: `The folders of harness/ import only those before them: ${harnessFolders.join(', ')}.`,
    severity: 'error',
    from: { path: `^harness/${folder}/`, pathNot: aTest },
    to: { path: '^harness/[^/]+/', pathNot: `^harness/(${harnessFolders.slice(0, at + 1).join('|')})/` },
  },
  ...(folder === 'commands' ? commands.map((one) => `commands/${one}`) : [folder]).map((unit) => ({
    name: 'harness-folders-are-behind-their-index',
    comment:
      'What others may use of a folder stands in its index.ts. Only import() names a file, so that it loads little.',
    severity: 'error',
    from: { path: '^harness/', pathNot: [`^harness/${unit}/`, ...joints, aTest] },
    to: { path: `^harness/${unit}/`, pathNot: `^harness/${unit}/index\\.ts$`, dynamic: false },
  })),
];

module.exports = {
  forbidden: [
    onlyFrom('core-imports-nothing-of-ours', 'core/ is the ground that every other folder stands on.', '^core/', [
      '^core/',
    ]),
    onlyFrom('proxy-imports-only-core', 'The proxies work under any driver, and know nothing of a run.', '^proxy/', [
      '^(proxy|core)/',
    ]),
    onlyFrom('drivers-import-only-core', 'A driver runs nodes, and knows nothing of a run.', '^drivers/', [
      '^(drivers|core)/',
    ]),
    onlyFrom(
      'pipeline-imports-only-itself',
      'The pipeline under test knows nothing of the harness.',
      '^target-pipeline/',
      ['^target-pipeline/'],
    ),
    {
      name: 'nothing-imports-the-pipeline',
      comment:
        'Nodes are started by command line and seen from the outside. An import would let a checker believe what the pipeline says of itself.',
      severity: 'error',
      from: { path: ours, pathNot: ['^target-pipeline/', aTest] },
      to: { path: '^target-pipeline/' },
    },
    onlyFrom('checkers-see-only-evidence', 'A checker is a function of recorded evidence.', '^checkers/', [
      '^checkers/',
      data,
    ]),
    onlyFrom('reports-see-only-evidence', 'A report shows a verdict that is already made.', '^reports/', [
      '^reports/',
      data,
      '^checkers/checker\\.ts$',
      // A graph must cross its threshold where the checker saw an alarm.
      '^checkers/signals/readings\\.ts$',
    ]),
    {
      name: 'checkers-do-no-io',
      comment:
        'A verdict depends on evidence alone, so that anybody can make it again. Worker threads only spread the work.',
      severity: 'error',
      from: { path: '^checkers/', pathNot: [aTest] },
      to: { dependencyTypes: ['core'], path: '^(node:)?(fs|net|http|https|http2|dgram|dns|child_process|tls)(/|$)' },
    },
    onlyFrom('nemeses-see-only-interfaces', 'A fault works on any driver and any proxy.', '^nemesis/', [
      '^nemesis/',
      '^core/',
    ]),
    {
      name: 'services-use-the-runtime-port',
      comment:
        'Clock, timers, randomness, transport and disk come from the port, so that the same services can run on virtual time. Hashes and checksums are pure.',
      severity: 'error',
      from: { path: '^target-pipeline/(services|store|coordination|saga|resilience|events|bugs)/', pathNot: [aTest] },
      to: { dependencyTypes: ['core'], pathNot: '^(node:)?(crypto|zlib|assert|util|buffer|events)$' },
    },
    ...harnessFolders.flatMap(rulesOfHarnessFolder),
    {
      name: 'only-the-command-knows-the-registry',
      comment:
        'The command hands the registry to a run as a value, so that a program or a test can hand over another one.',
      severity: 'error',
      from: { path: ours, pathNot: ['^harness/cli/', aTest] },
      to: { path: '^harness/registry\\.ts$' },
    },
    {
      name: 'general-code-knows-no-domain',
      comment:
        'The harness runs anything. What is true only of orders, of leaders with tokens, of retries or of one protocol comes to it as a value.',
      severity: 'error',
      from: { path: '^(core|checkers|drivers|harness|nemesis|proxy|reports)/', pathNot: [domain, ...joints, aTest] },
      to: { path: [domain, '^examples/'] },
    },
    {
      name: 'domains-stand-apart',
      comment: 'A lock service wants fencing without orders.',
      severity: 'error',
      from: { path: domain, pathNot: ['^target-pipeline/', '^examples/', aTest] },
      to: { path: domain, pathNot: ['(?:^|/)$1(?:/|\\.ts$)'] },
    },
    onlyFrom('examples-use-what-is-exported', 'An example describes its system as a user would.', '^examples/', [
      '^examples/',
      '^harness/api/exports/',
      '^core/util/deadline\\.ts$',
      '^dist/',
    ]),
    {
      name: 'explorer-logic-touches-no-system',
      comment: 'A stored log must be enough to judge an exploration again.',
      severity: 'error',
      from: { path: '^harness/(plan|rulings|learn/(effects|sight)|trials/(verdict|earlier))/', pathNot: aTest },
      to: { path: '^harness/(customers|learn/(lines|instance|baseline|leases)|trials/live|runs)/' },
    },
    {
      name: 'laws-read-no-names',
      comment: 'Names decide only roles. The judge asks checkers/effects/roles/ what a table or a column is.',
      severity: 'error',
      // `stored.ts` writes the entry that would accept an ending.
      from: { path: '^checkers/effects/oracle/', pathNot: [aTest, '/stored\\.ts$'] },
      to: { path: '^checkers/effects/policy/', dependencyTypesNot: ['type-only'] },
    },
    ...layered('checkers/effects', ['model', 'policy', 'roles', 'oracle'], ['^checkers/every-checker\\.ts$']),
    ...layered('harness/learn', ['effects', 'invariants', 'sight', 'lines', 'instance', 'baseline', 'leases']),
    ...layered('harness/trials/live', ['record', 'attempt', 'tasks']),
    // `several/` makes whole runs, so it also imports the files beside these folders.
    ...testParts.map((part, at) => ({
      name: 'test-imports-run-one-way',
      comment: 'harness/commands/test/index.ts lists its folders in their order.',
      severity: 'error',
      from: { path: `^harness/commands/test/${part}/`, pathNot: aTest },
      to: {
        path: part === 'several' ? '^harness/commands/test/[^/]+/' : '^harness/commands/test/',
        pathNot: [
          `^harness/commands/test/${part}/`,
          ...testParts.slice(0, at).map((one) => `^harness/commands/test/${one}/index\\.ts$`),
        ],
      },
    })),
    {
      name: 'no-cycles',
      comment:
        'A cycle makes two modules one, and their order of evaluation a surprise. Types count too: neither file can be read alone.',
      severity: 'error',
      from: { path: ours },
      to: { circular: true },
    },
    {
      name: 'nothing-unresolved',
      severity: 'error',
      comment: 'An import that leads nowhere also hides what it would have led to.',
      // These run inside the product that their example installs, and import its packages. The services of the
      // explorer's cases import packages that their tests install.
      from: {
        path: ours,
        pathNot: [
          '^examples/(?:better-auth|medusa|pg-boss|vendure)/[^/]+\\.[cm]js$',
          '^examples/queues/.+\\.cjs$',
          '^tests/explore-cases/services/.+\\.mjs$',
        ],
      },
      to: { couldNotResolve: true },
    },
    {
      name: 'what-ships-uses-what-ships',
      comment:
        'Development dependencies are not there when somebody installs the package. The scripts of the HTML report are bundled.',
      severity: 'error',
      from: {
        path: '^(core|checkers|drivers|harness|nemesis|proxy|reports|target-pipeline)/',
        // Vitest is a peer of the file that extends it.
        pathNot: [aTest, '^reports/client/', '^harness/api/exports/vitest\\.ts$'],
      },
      to: {
        dependencyTypes: ['npm-dev', 'npm-no-pkg', 'npm-unknown'],
        dependencyTypesNot: ['type-only'],
        // It ships under an alias: see scripts/shipped-zod.mjs.
        pathNot: '^node_modules/zod/',
      },
    },
  ],
  options: {
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '^(?:dist|runs|coverage|examples/[^/]+/installed)/' },
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    enhancedResolveOptions: {
      exportsFields: ['exports'],
      conditionNames: ['import', 'require', 'node', 'default', 'types'],
      mainFields: ['module', 'main', 'types'],
    },
  },
};
