/** Logins of databases are usually in Secrets. The container tells them, so the Role needs no right to read Secrets. */
import { within } from '../../core/util/deadline.ts';
import type { Api } from './api.ts';
import { exec } from './exec.ts';
import { mainContainerOf, type Pod } from './objects.ts';

const ofDatabases = /^((?:POSTGRES|MYSQL|MARIADB|MONGO|REDIS)_\w+)=(.*)$/gm;
const answerWithinMs = 10_000;

/** Empty if the manifest has all values, or the image has no `env`. A login that then fails says so itself. */
export async function loginVariablesOf(api: Api, pod: Pod): Promise<Readonly<Record<string, string>>> {
  const { name, env = [], envFrom } = mainContainerOf(pod);
  if (envFrom === undefined && env.every(({ value }) => value !== undefined)) return {};
  const stream = await exec(api, pod.metadata.name, name, ['env']);
  const parts: Buffer[] = [];
  const ended = new Promise((resolve) => stream.read((bytes) => parts.push(bytes), resolve));
  await within(answerWithinMs, ended).catch(stream.close);
  const found = Buffer.concat(parts).toString().matchAll(ofDatabases);
  return Object.fromEntries([...found].map(([, variable = '', value = '']) => [variable, value]));
}
