/** The source of the target that `harness init` writes for a compose file or an application. */
import { inspect } from 'node:util';
import type { ApplicationOptions, Obstacle, ProjectSurvey } from '../../system/index.ts';

export interface TargetParts extends Pick<ProjectSurvey, 'outside'> {
  readonly name: string;
  /** Of the compose file or the application's directory, relative to the target. */
  readonly url: string;
  readonly application?: ApplicationOptions;
  readonly clientRole?: string;
  /** For a compose file. */
  readonly prepare?: string | undefined;
  readonly mayReach?: readonly string[] | undefined;
  readonly without?: readonly string[];
  readonly mountAsIs?: readonly string[];
  readonly obstacles?: readonly Obstacle[];
  /** A command is its journey. */
  readonly isForCommand?: boolean;
}

/** In pieces, because the build rewrites this expression wherever it stands in the source. */
const ownUrl = ['import', 'meta', 'url'].join('.');

export const code = (value: unknown): string => inspect(value, { breakLength: Number.POSITIVE_INFINITY });
const key = (name: string): string => (/^[a-z]\w*$/i.test(name) ? name : code(name));
const indented = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);
const block = (head: string, lines: readonly string[], end = '},'): readonly string[] =>
  lines.length === 0 ? [] : [head, ...indented(lines), end];

export function targetText(parts: TargetParts): string {
  const {
    name,
    url,
    application,
    clientRole,
    without = [],
    mountAsIs = [],
    outside,
    obstacles = [],
    isForCommand,
  } = parts;
  const imports = [
    `${application === undefined ? 'compose' : 'application'}, defineJourney, defineTarget`,
    ...(outside.some(({ isMail }) => isMail) ? ['mailStandIn'] : []),
    ...(outside.some(({ provider }) => provider && provider !== 'stripe') ? ['providerStandIn'] : []),
    ...(outside.some(({ isMail, provider }) => !isMail && !provider) ? ['standIn'] : []),
    ...(outside.some(({ provider }) => provider === 'stripe') ? ['stripeStandIn'] : []),
  ];
  const commands = obstacles.flatMap(({ service, command }) =>
    command === undefined ? [] : `// ${key(service)}: ${code(command)},`,
  );
  const options = [
    'privateFiles: true,',
    ...(parts.prepare === undefined ? [] : [`prepare: ${code(parts.prepare)},`]),
    ...(parts.mayReach === undefined ? [] : [`mayReach: ${code(parts.mayReach)},`]),
    ...(without.length === 0 ? [] : [`without: [${without.map(code).join(', ')}],`]),
    ...(mountAsIs.length === 0 ? [] : [`mountAsIs: [${mountAsIs.map(code).join(', ')}],`]),
    ...block('commands: {', commands),
  ];
  const location = `new URL(${code(url)}, ${ownUrl})`;
  const ofApplication = [
    ...Object.entries(application ?? {}).map(([option, value]) => `${option}: ${code(value)},`),
    ...(application?.prepare === undefined ? ["// prepare: 'npm run migrate', // the stores begin empty"] : []),
  ];
  const target = [
    `name: ${code(name)},`,
    ...(application === undefined
      ? [...block(`...compose(${location}, {`, options, '}),'), `clientRole: ${code(clientRole)},`]
      : block(`...application(${location}, {`, ofApplication, '}),')),
    "// horizon: '5s', // the longest timer of your system; below the default of 25 s, runs wait less",
    `// setup: ({ url }) => fetch(\`\${url}/seed\`, { method: 'POST' }),`,
    ...block('standIns: {', outside.flatMap(standInFor)),
  ];
  return [
    `import { ${imports.join(', ')} } from 'seamproof';\n`,
    ...block('export default defineTarget({', target, '});\n'),
    isForCommand ? '' : journey,
  ].join('\n');
}

/** Whether a provider honours keys decides verdicts, so `idempotency` is never guessed. */
function standInFor({
  host,
  isMail,
  provider,
  rolesWithSecret,
  webhooks,
}: TargetParts['outside'][number]): readonly string[] {
  if (isMail) return [`${key(host)}: mailStandIn(),`];
  if (provider === 'stripe') {
    const hints = [
      `${webhooks ? '' : '// '}webhooks: ${code(webhooks ?? { role: rolesWithSecret?.[0] ?? 'api', path: '/webhooks/stripe' })},`,
      "// prices: { price_123: { amount: 1900, interval: 'month' } },",
    ];
    return block(`${key(host)}: stripeStandIn({`, hints, '}),');
  }
  if (provider !== undefined) return [`${key(host)}: providerStandIn(${code(provider)}),`];
  const lines = [
    "// idempotency: 'Idempotency-Key', // if the real service honours that header",
    "routes: { 'POST /*': (_request, { id }) => Response.json({ id }) },",
  ];
  return block(`${key(host)}: standIn({`, lines, '}),');
}

/** Without a `check`: one that asserts nothing would vouch for state that explore can't read. */
const journey = `export const visit = defineJourney({
  name: 'visit',
  // What one customer does. t.id makes a value that is new for each customer:
  //   await t.fetch('/orders', { method: 'POST', json: { customer: t.id('customer') } });
  async run(t) {
    await t.fetch('/');
  },
});
`;
