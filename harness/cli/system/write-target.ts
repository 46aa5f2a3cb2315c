/** The target of a run with `-- command` in a project that has no target file. */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { pathToFileURL } from 'node:url';
import { messageOf } from '../../../core/util/message-of.ts';
import { UsageError } from '../../config/index.ts';
import { createRunsDirectory } from '../../runs/index.ts';
import {
  type ApplicationOptions,
  hasOnlyStores,
  type ProjectSurvey,
  providerAt,
  surveyProject,
} from '../../system/index.ts';
import { generatedTargets } from '../../user-code/index.ts';
import { adviceToStart, composeFileOf, findApplication } from '../find-application.ts';
import { type TargetParts, targetText } from '../init/target-text.ts';
import { withStripeWebhook } from './stripe-webhook.ts';

/** Writes the target of the working directory beside the runs, and returns its path. `argv`: the test command. */
export function writeTarget(
  directory: string,
  runsDirectory: string,
  { without = [], ...others }: ApplicationOptions = {},
  argv: readonly string[] = [],
  { stripeWebhook, isAttached }: { readonly stripeWebhook?: string | undefined; readonly isAttached?: boolean } = {},
): string {
  // A provider goes by its host, since `stripe` is often a service too.
  const hosts = without.filter((name) => providerAt(name) !== undefined);
  const services = without.filter((name) => !hosts.includes(name));
  const given = { ...others, ...(services.length > 0 && { without: services }) };
  const found = findApplication(directory, given, argv);
  if (found === undefined && isAttached && given.prepare !== undefined)
    throw new UsageError({
      code: 'conflicting-settings',
      happened: '--prepare is for fresh stores, and --attach uses those that run already',
      advice: 'run that command yourself, and leave out --prepare',
    });
  const parts =
    found === undefined
      ? partsOfCompose(directory, given)
      : { url: pathToFileURL(directory).href, application: found.options, outside: found.outside, roles: found.roles };
  // Whether a provider honours keys decides verdicts, so only a person can write a stand-in that is not ready.
  // Containers that run already can have none, and are refused only for SMTP and for payments.
  const ready = parts.outside.filter(
    ({ isMail, provider }) => isMail || (isAttached ? provider === 'stripe' : provider),
  );
  const kept = ready.filter(({ host }) => !hosts.includes(host));
  const outside = withStripeWebhook(kept, parts.roles, stripeWebhook);
  for (const host of hosts) {
    const isIn = (some: typeof outside): boolean => some.some((one) => one.host === host);
    if (isIn(outside) || !isIn(ready))
      throw new UsageError({
        code: 'conflicting-settings',
        happened: isIn(outside) ? `--stripe-webhook needs ${host}` : `there is no stand-in ${host} to leave out`,
        advice: 'remove it from --without',
      });
  }
  const name = path.basename(directory).replace(/[^\w-]/g, '-');
  const text = targetText({ ...parts, name, outside, isForCommand: true });
  // A run loads its target many times, so another run with other flags must not overwrite it.
  const digest = createHash('sha256').update(text).digest('hex').slice(0, 8);
  const file = path.resolve(directory, runsDirectory, generatedTargets, `.${digest}`, `${name}.ts`);
  createRunsDirectory(path.resolve(directory, runsDirectory));
  mkdirSync(path.dirname(file), { recursive: true });
  if (!existsSync(file) || readFileSync(file, 'utf8') !== text) writeFileSync(file, text);
  return file;
}

function partsOfCompose(
  directory: string,
  { without: leftOut = [], mountAsIs = [], prepare, mayReach }: ApplicationOptions,
): Omit<TargetParts, 'name'> & { readonly roles: readonly string[] } {
  const notFound = (why: string): UsageError =>
    new UsageError({
      code: 'target-file-not-found',
      happened: `the application was not found: ${why}, and neither Playwright's \`webServer\` nor a Procfile names it`,
      advice: adviceToStart,
    });
  const file = composeFileOf(directory, {});
  if (file === undefined) throw notFound(`there is no compose file in ${directory}`);
  const compose = path.resolve(directory, file);
  const survey = surveyOf(compose, leftOut);
  if (hasOnlyStores(survey)) throw notFound(`${path.basename(compose)} has only stores`);
  const { callable, replaced, viewers, outside } = survey;
  const without = [...replaced, ...viewers, ...leftOut];
  const roles = callable.flatMap(({ name, isStore }) => (isStore ? [] : name));
  return {
    url: pathToFileURL(compose).href,
    roles,
    clientRole: callable[0]?.name ?? '',
    without,
    mountAsIs,
    outside,
    prepare,
    mayReach,
  };
}

function surveyOf(compose: string, without: readonly string[]): ProjectSurvey {
  try {
    const survey = surveyProject(compose, without);
    if (survey.callable.length === 0 && !hasOnlyStores(survey))
      throw new Error(`no service of ${path.basename(compose)} has \`ports\` that the command could call`);
    return survey;
  } catch (cause) {
    throw new UsageError({ code: 'target-file-unreadable', happened: messageOf(cause) }, { cause });
  }
}
