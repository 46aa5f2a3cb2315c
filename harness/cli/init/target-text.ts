/** The source of the target that `harness init` writes for a compose file. */
import { inspect } from 'node:util';
import type { Obstacle, ProjectSurvey } from '../../targets/index.ts';

interface Parts extends Pick<ProjectSurvey, 'outside'> {
  readonly name: string;
  /** Of the compose file, relative to the target. */
  readonly url: string;
  readonly clientRole: string;
  readonly without: readonly string[];
  readonly mountAsIs?: readonly string[];
  readonly obstacles: readonly Obstacle[];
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

export function targetText({
  name,
  url,
  clientRole,
  without,
  mountAsIs = [],
  outside,
  obstacles,
  isForCommand,
}: Parts): string {
  const imports = [
    'compose, defineJourney, defineTarget',
    ...(outside.some(({ isMail }) => isMail) ? ['mailStandIn'] : []),
    ...(outside.some(({ isMail, stripe }) => !isMail && !stripe) ? ['standIn'] : []),
    ...(outside.some(({ stripe }) => stripe) ? ['stripeStandIn'] : []),
  ];
  const commands = obstacles.flatMap(({ service, command }) =>
    command === undefined ? [] : `// ${key(service)}: ${code(command)},`,
  );
  const options = [
    'privateFiles: true,',
    ...(without.length === 0 ? [] : [`without: [${without.map(code).join(', ')}],`]),
    ...(mountAsIs.length === 0 ? [] : [`mountAsIs: [${mountAsIs.map(code).join(', ')}],`]),
    ...block('commands: {', commands),
  ];
  const target = [
    `name: ${code(name)},`,
    ...block(`...compose(new URL(${code(url)}, ${ownUrl}), {`, options, '}),'),
    `clientRole: ${code(clientRole)},`,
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
function standInFor({ host, isMail, stripe }: Parts['outside'][number]): readonly string[] {
  if (isMail) return [`${key(host)}: mailStandIn(),`];
  if (stripe !== undefined) {
    const secret = code(`the value of ${stripe.secret ?? 'your secret'}`);
    const hints = [
      `// webhooks: { role: ${code(stripe.role)}, path: '/webhooks/stripe', secret: ${secret} },`,
      "// prices: { price_123: { amount: 1900, interval: 'month' } },",
    ];
    return block(`${key(host)}: stripeStandIn({`, hints, '}),');
  }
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
