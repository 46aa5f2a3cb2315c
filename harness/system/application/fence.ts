/**
 * An application, a migration or a test calls `localhost` with the team's own keys. In network namespaces, that leads
 * nowhere but to the run. Without them, a run is refused if anything of the team's is known to be within its reach.
 */
import { isAnswered, portsOfStores } from '../../../core/util/ports.ts';
import { engineAddress } from '../../../drivers/docker/engine-address.ts';
import { canHaveOwnLoopback, isInside, obstacleToOwnNetworks } from '../../../drivers/networks/enter.ts';
import { type ResolvedConfig, UsageError } from '../../config/index.ts';
import type { Target } from '../target.ts';
import { type Exposure, exposureOf, portsNamedIn } from './exposure.ts';
import { hasCommands } from './on-host.ts';
import { sqliteRisks } from './sqlite.ts';

export const canBeFenced = (network?: string): boolean =>
  isInside(process.env) || (network !== 'shared' && obstacleToOwnNetworks() === undefined);

/** May the harness of a project in containers move into a network namespace? No route leads out of it. */
export const fitsOwnLoopback = (
  { driver, network, attach }: ResolvedConfig,
  { project }: Target,
  environment: NodeJS.ProcessEnv = process.env,
): boolean =>
  driver === 'docker' &&
  attach === undefined &&
  network !== 'shared' &&
  project?.application === undefined &&
  project?.outside.length === 0 &&
  engineAddress(environment).startsWith('unix://');

const refusal = (happened: string, advice: string): UsageError =>
  new UsageError({ code: 'conflicting-settings', happened, advice });

/** Is called before any of the team's tests is loaded. Resolves with `undefined` if the run is fenced. */
export async function refuseUnfenced(
  target: Target,
  config: ResolvedConfig,
  customer = config.command,
): Promise<Exposure | undefined> {
  const { project } = target;
  if (project === undefined || !hasCommands(project, customer) || !needsGuard(target, config)) return undefined;
  const exposure = exposureOf(target, config.targetOptions, customer);
  const files = sqliteRisks(exposure.application, config.runsDirectory, project.mountAsIs).filter(
    (file) => !exposure.risks.some(({ name }) => name === file.name),
  );
  refuseRisks(exposure.application.mayReach, [...exposure.risks, ...files, ...(await portRisks(exposure))]);
  return exposure;
}

/** Throws if an application can't run in this way at all. */
function needsGuard(target: Target, config: ResolvedConfig): boolean {
  const { driver, network, attach } = config;
  const application = target.project?.application;
  if (application === undefined) {
    // As processes, services don't start without namespaces. Those of `--attach` are the user's own.
    if (driver !== 'docker' || attach !== undefined || isInside(process.env)) return false;
    return !(fitsOwnLoopback(config, target) && canHaveOwnLoopback());
  }
  const flag = attach !== undefined ? '--attach' : ['local', 'docker'].includes(driver) ? '' : `--driver ${driver}`;
  if (flag)
    throw refusal(
      `an application outside a compose file runs on this machine, so not with ${flag}`,
      `leave out ${flag}`,
    );
  if (canBeFenced(network)) return false;
  const stores = target.nodes(config).flatMap(({ name }) => (application.processes.includes(name) ? [] : name));
  if (driver === 'local' && stores.length > 0)
    throw refusal(
      `without Linux network namespaces, ${stores.join(', ')} can run only in containers`,
      'start Docker, and add --driver docker; `harness doctor` says what is missing',
    );
  return true;
}

/** For each start of the system, since a server may have come up meanwhile. Resolves with the ports that are taken. */
export async function takenPorts(exposure: Exposure): Promise<readonly number[]> {
  const risks = await portRisks(exposure);
  refuseRisks(exposure.application.mayReach, [...exposure.risks, ...risks]);
  return risks.map(({ name }) => Number(name));
}

async function portRisks({ application, published, held, named }: Exposure): Promise<Exposure['risks']> {
  const { processes, commands, immovable } = application;
  if (immovable !== undefined)
    throw refusal(
      `without Linux network namespaces, a proxy takes the port of the application, but a script names it: ${immovable}`,
      "give that script's own command as --start, as in --start 'next dev -p 3000'",
    );
  const risks: Exposure['risks'][number][] = [];
  // A client without settings calls the usual port, also of a store that the plan lacks.
  for (const port of new Set([...published.map((one) => one.port), ...held, ...named, ...portsOfStores])) {
    const isTaken = (!held.includes(port) && (await isAnswered(port, '127.0.0.1'))) || (await isAnswered(port, '::1'));
    if (!isTaken) continue;
    const to = published.find((one) => one.port === port)?.to;
    const canMove = named.includes(port) && !portsNamedIn('', commands).includes(port);
    if (to !== undefined && (processes.includes(to) || !canMove))
      throw refusal(
        `localhost:${port} is taken, and without Linux network namespaces, calls to ${to} would reach that server`,
        `stop your development server and your stores, as with \`docker compose stop\`; \`lsof -i :${port}\` shows who listens`,
      );
    const what = `a server listens on localhost:${port}, and code may have that address (stop it, as with \`docker compose stop\`)`;
    risks.push({ name: String(port), what });
  }
  return risks;
}

function refuseRisks(mayReach: readonly string[], all: Exposure['risks']): void {
  const risks = all.filter(({ name }) => !mayReach.includes(name));
  if (risks.length === 0) return;
  throw refusal(
    `without Linux network namespaces, nothing keeps the run from your own data and accounts: ${risks.map(({ what }) => what).join('; ')}`,
    `do that; or, if migrations, seeds and hundreds of failing requests may change what is behind them, add --may-reach ${risks.map(({ name }) => name).join(',')} (\`mayReach\` in a target)`,
  );
}
