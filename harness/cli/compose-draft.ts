/** The target that `harness init` writes for a compose file. */
import path from 'node:path';
import { inspect } from 'node:util';
import { messageOf } from '../../core/util/message-of.ts';
import { UsageError } from '../config/index.ts';
import { missingReaders } from '../run/explore/state.ts';
import { compose, type ProjectSurvey, surveyProject } from '../targets/index.ts';
import { choose } from './choose.ts';
import type { LightContext } from './command.ts';

export interface Draft {
  readonly text: string;
  /** What the user should change in it. */
  readonly edit: string;
  /** For its first `harness test`. */
  readonly flags: string;
}

export async function draftForCompose(
  template: string,
  file: string,
  destination: string,
  io: LightContext['io'],
): Promise<Draft> {
  const { callable, needsContainers, lackingCommands } = surveyOf(file);
  if (callable.length === 0)
    throw unusable(
      `no service of ${path.basename(file)} has a port`,
      '`ports` or `expose` for the service that clients call, or EXPOSE in its Dockerfile',
    );
  const choices = callable.map(({ name, ports }) => [name, `port ${ports[0]}`] as const);
  const clientRole = await choose(`Which service of ${path.basename(file)} do clients call?`, choices, io);
  const name =
    path
      .basename(path.dirname(file))
      .toLowerCase()
      .match(/[a-z][a-z0-9]*/g)
      ?.join('-') ?? 'my-system';
  const url = path.relative(path.dirname(destination), file).split(path.sep).map(encodeURIComponent).join('/');
  const values: Readonly<Record<string, string>> = { 'my-system': name, 'compose.yaml': url, api: clientRole };
  const where = needsContainers
    ? adviceWithoutDocker(lackingCommands)
    : '\nThe services run as processes of this machine; --driver docker starts their containers instead.';
  const missing = await missingReaders({ ports: compose(file).ports, file: destination }, () => false);
  const install =
    missing.length === 0 ? '' : `\nTo let it read your databases: npm install --save-dev ${missing.join(' ')}`;
  return {
    text: template.replace(/'(my-system|compose\.yaml|api)'/g, (_, placeholder: string) =>
      inspect(values[placeholder]),
    ),
    edit: `Clients call ${clientRole} (\`clientRole\`).${where}\nOnce the journey passes, \`harness explore\` can try every failure at each of its requests.${install}\nFirst edit the journey to say what one customer does, and what must hold afterwards.`,
    flags: `--workload visit${needsContainers ? ' --driver docker' : ''}`,
  };
}

function adviceWithoutDocker(services: readonly string[]): string {
  if (services.length === 0) return '\nSome services run only in containers here, so the command has --driver docker.';
  const commands = Object.fromEntries(services.map((name) => [name, 'exec …']));
  return `\nTo run without --driver docker, build the programs here, and say how each service starts in its build folder:\n  compose(…, ${inspect({ privateFiles: true, commands }, { breakLength: Infinity })})`;
}

function surveyOf(file: string): ProjectSurvey {
  try {
    return surveyProject(file);
  } catch (error) {
    throw unusable(messageOf(error), 'a file that `docker compose config` accepts');
  }
}

function unusable(happened: string, expected: string): UsageError {
  const advice = 'harness init --kind http, for a target without the compose file';
  return new UsageError({ code: 'invalid-value', happened, expected, advice });
}
