/** Works out what an application lacks, from the ports of localhost at which its connections were refused. */
import type { AbsentService } from '../../../core/contracts/project.ts';
import { catchesMail } from '../compose/outside-hosts.ts';
import type { Project } from '../compose/project.ts';
import type { Correction } from '../failed-start.ts';
import { isBacking, publishedBy } from './replaced.ts';

export interface Diagnosis {
  readonly reason: string;
  /** Absent, as is `correction`: nothing is known about these ports. */
  readonly advice?: string;
  readonly correction?: Correction;
}

/** The services that the run doesn't start, because their profile is off or the user has left them out. */
export function absentFrom(
  { profiles, read }: Omit<Project, 'directory'>,
  without: readonly string[],
): readonly AbsentService[] {
  const { started, names } = read({});
  let all = started;
  try {
    if (names.length > started.length) all = read({}, ['*']).started;
  } catch {
    // A service that is off may lack its `env_file`, and that must not stop the run.
  }
  return all.flatMap((service) => {
    const { name, given } = service;
    const isOn = started.some((one) => one.name === name);
    if (catchesMail(service) || (isOn && !without.includes(name))) return [];
    return {
      name,
      isBacking: isBacking(service),
      ports: publishedBy(service),
      profiles: isOn ? [] : [...profiles, ...given.profiles.slice(0, 1)],
    };
  });
}

/** With such a variable, the plan gets a fresh server at that port. */
const usualServers = new Map<number, readonly [server: string, variable: string, url: string]>([
  [5432, ['PostgreSQL', 'DATABASE_URL', 'postgres://postgres@127.0.0.1/postgres']],
  [3306, ['MySQL', 'DATABASE_URL', 'mysql://root@127.0.0.1/app']],
  [6379, ['Redis', 'REDIS_URL', 'redis://127.0.0.1']],
  [27_017, ['MongoDB', 'MONGODB_URL', 'mongodb://127.0.0.1/app']],
  ...[25, 587, 1025].map((port) => [port, ['SMTP', 'SMTP_URL', `smtp://127.0.0.1:${port}`]] as const),
]);

function diagnosisOf(port: number, absent: readonly AbsentService[]): Diagnosis {
  const owners = absent.filter(({ ports }) => ports.includes(port));
  const [owner] = owners;
  if (owner !== undefined) {
    const named = owners.map(
      ({ name, profiles }) => `${name} (${profiles.length === 0 ? 'left out' : `in the profile ${profiles.at(-1)}`})`,
    );
    const reason = `localhost:${port}, the port of the compose service ${named.join(' or ')}`;
    const profiles = owner.profiles.join(',');
    if (profiles === '')
      return { reason, advice: `don't leave out ${owner.name}`, correction: { needed: [owner.name] } };
    const correction = { variables: { COMPOSE_PROFILES: profiles }, isSure: owners.length === 1 };
    return { reason, advice: `set COMPOSE_PROFILES=${profiles}`, correction };
  }
  const usual = usualServers.get(port);
  if (usual === undefined) return { reason: `localhost:${port}, where the run has no service` };
  const [server, variable, url] = usual;
  return {
    reason: `localhost:${port}, the usual port of ${server}`,
    advice: `for a fresh server, set ${variable}=${url}, with the login that your application uses`,
    correction: { variables: { [variable]: url }, isSure: true },
  };
}

/** The reason reads on after the name of the caller. `undefined`: there are no ports. */
export function diagnoseRefusals(ports: readonly number[], absent: readonly AbsentService[]): Diagnosis | undefined {
  if (ports.length === 0) return undefined;
  const all = ports.map((port) => diagnosisOf(port, absent));
  const reason = `could not connect to ${all.map((one) => one.reason).join(', nor to ')}`;
  const corrections = all.flatMap(({ correction }) => correction ?? []);
  if (corrections.length === 0) return { reason };
  const profiles = new Set(corrections.flatMap(({ variables }) => variables?.['COMPOSE_PROFILES']?.split(',') ?? []));
  return {
    reason,
    advice: all.flatMap(({ advice }) => advice ?? []).join('; '),
    correction: {
      variables: {
        ...Object.fromEntries(corrections.flatMap(({ variables = {} }) => Object.entries(variables))),
        ...(profiles.size > 0 && { COMPOSE_PROFILES: [...profiles].join(',') }),
      },
      needed: corrections.flatMap(({ needed = [] }) => needed),
      isSure: corrections.every(({ isSure }) => isSure),
    },
  };
}
