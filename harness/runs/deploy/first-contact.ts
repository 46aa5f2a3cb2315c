/** Explains a test command that doesn't get through to the application at its first run, or only to its errors. */
import path from 'node:path';
import { diagnoseRefusals, FailedStart, mainPortOf, mayRunInProcess } from '../../system/index.ts';
import type { Run } from '../run.ts';
import { runFiles } from '../stored/files.ts';
import { calledInVain, missingServerOf } from './diagnosis.ts';
import { mayBeOfServer } from './listeners.ts';

/** One run of a test without faults. */
export interface Contact {
  readonly name: string;
  readonly argv: readonly string[];
  /** Such as `ended with 1`. `undefined`: it has passed. */
  readonly failure: string | undefined;
  readonly toServices: number;
  readonly toStores: number;
  /** A response had a status of 500 or more, or never came. */
  readonly hasServerError: boolean;
}

type Place = Pick<Run, 'driver' | 'target' | 'directory' | 'deploymentOptions'>;

/** A script that hands a job to a worker also calls only stores, but not this often. */
const toStoresMax = 50;

/** `tests`: how many the command has. The function throws `FailedStart`, until one test has been served. */
export function watchFirstContact(
  tests: number,
  mayCallOnlyStores = (_name: string): boolean => false,
): (run: Place, contact: Contact) => Promise<void> {
  const apart = new Set<string>();
  let wasServed = false;
  return async (run, contact) => {
    const { name, failure, toServices, toStores, hasServerError } = contact;
    if (wasServed || run.target.project === undefined) return;
    if (toServices > 0) {
      if (failure !== undefined && hasServerError) await refuseMissingServer(run);
      wasServed = true;
      return;
    }
    if (toStores === 0 || (toStores > toStoresMax && !mayCallOnlyStores(name))) apart.add(name);
    const isLast = apart.size === tests;
    if (failure !== undefined) await refuseWrongPort(run, contact, isLast);
    // The caller explains a script that is simply broken.
    if (!isLast || (failure !== undefined && toStores === 0 && !mayRunInProcess(contact.argv))) return;
    const how = failure === undefined ? 'passed, but' : `${failure}, and`;
    throw new FailedStart(
      `${tests === 1 ? `${name} ${how}` : `the ${tests} tests`} never called your application${toStores > 0 ? ', only stores' : ''}`,
      [
        ...(failure === undefined ? [] : [`see why it failed in ${path.join(run.directory, runFiles.clientLog)}`]),
        "tests that run inside the application's process (supertest, Django's client, TestClient, MockMvc) send no requests that the harness can see, so use a test or script that calls $SEAMPROOF_URL",
        ...(toStores > 0
          ? [`if it only hands jobs to a worker, ignore only-stores-of-${name} in the accept file`]
          : []),
      ].join('; '),
      { lacks: 'script' },
    );
  };
}

/** Many applications connect only at their first request. */
async function refuseMissingServer(run: Place): Promise<void> {
  for (const node of run.target.nodes(run.deploymentOptions)) {
    const found = await missingServerOf(run, node);
    if (found?.correction) throw new FailedStart(`the test failed: ${found.reason}`, found.advice, found.correction);
  }
}

/** `isLast`: no other test is left that might call the right port. */
async function refuseWrongPort(run: Place, { name }: Contact, isLast: boolean): Promise<void> {
  const { project, clientRole: role, ports } = run.target;
  const application = project?.application;
  if (!isLast && application?.isPortGuessed !== true) return;
  const called = await calledInVain(run);
  if (called.length === 0) return;
  // A service that is left out may be the application itself.
  const absent = application?.absent?.filter(({ isBacking }) => isBacking) ?? [];
  const missing = diagnoseRefusals(called, absent);
  if (application !== undefined && missing?.correction)
    throw new FailedStart(`${name} ${missing.reason}`, missing.advice, { ...missing.correction, role });
  const [port = called[0], other] = called.filter(mayBeOfServer);
  const own = mainPortOf(ports?.[role])?.port;
  const message = `${name} could not connect to localhost:${called.join(' or ')}${own ? `; ${role} listens on port ${own}` : ''}`;
  const advice = 'let the test call $SEAMPROOF_URL, or';
  if (application === undefined) throw new FailedStart(message, `${advice} publish that port in the compose file`, {});
  throw new FailedStart(message, `${advice} make ${role} listen on port ${port}`, {
    role,
    variables: { PORT: String(port) },
    isSure: other === undefined && called.some(mayBeOfServer),
  });
}
