/** Serves the inbox of a run, also at the ports of a Mailpit or MailHog that a stand-in has replaced. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { messageOf } from '../../../core/util/message-of.ts';
import { isInside } from '../../../drivers/index.ts';
import type { StartedStandIns } from '../../system/index.ts';
import type { DeployOptions } from './options.ts';

export interface ServedInbox {
  /** For an application without network namespaces, whose published ports others hold: where each of them leads. */
  readonly inboxPorts: ReadonlyMap<number, number>;
  /** Opens it at one more port of 127.0.0.1. */
  readonly openInbox: () => Promise<number>;
}

export async function serveInbox(
  { target, deployment, ports, remark, atEnd }: DeployOptions,
  { inbox }: StartedStandIns,
): Promise<ServedInbox> {
  const listen = async (host: string, port: number, isMailHog: boolean): Promise<number> => {
    const server = createServer({ keepAliveTimeout: 0 }, inbox(isMailHog));
    if (port > 0) server.on('connection', () => ports?.used.add(port));
    await once(server.listen(port, host), 'listening');
    atEnd(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  };
  const mayPublish = target.standIns !== undefined && (ports?.areLeftOut !== true || isInside(process.env));
  const published = mayPublish ? target.project?.inboxesOf?.(deployment.targetOptions ?? {}) : [];
  const isUnfenced = target.project?.application !== undefined && !isInside(process.env);
  const inboxPorts = new Map<number, number>();
  for (const { host, port, isMailHog } of published ?? [])
    if (isUnfenced) inboxPorts.set(port, await listen('127.0.0.1', 0, isMailHog));
    else
      await listen(host, port, isMailHog).catch((error: unknown) =>
        remark(`the run's inbox can't have port ${port} (${messageOf(error)}); let your test read $SEAMPROOF_INBOX`),
      );
  return { inboxPorts, openInbox: () => listen('127.0.0.1', 0, false) };
}
