/** Starts the stand-ins of a target, and joins them to its nodes by links. */
import path from 'node:path';
import type { Callee } from '../../../core/contracts/links.ts';
import type { Outside } from '../../../core/contracts/outside.ts';
import { type JsonLinesFile, openJsonLines } from '../../../core/history/index.ts';
import { defined } from '../../../core/util/defined.ts';
import type { OpenLink, RunCertificate } from '../../../proxy/index.ts';
import {
  hostIn,
  isOutsideName,
  mainPortOf,
  providerAt,
  type StartedStandIns,
  startStandIns,
  type TargetNode,
  variablesIn,
} from '../../system/index.ts';
import { runFiles } from '../stored/files.ts';
import { clientCaller, clientLinkTo } from './client-links.ts';
import { type ServedInbox, serveInbox } from './inbox.ts';
import type { DeployOptions } from './options.ts';
import type { IdentityOf } from './tls.ts';

/** Of mistakes, and of unknown names. Both may contain ids, so there can be thousands. */
const remarksMax = 25;

export interface LinkedStandIns extends StartedStandIns, Pick<ServedInbox, 'inboxPorts'> {
  /** One link carries the calls of a caller to all ports of a stand-in, with and without TLS, except its `atPorts`. */
  linkTo(standIn: string, caller: string, port?: number): OpenLink;
  /**
   * A command finds no stand-in by its name. This gives pages and the inbox URLs on loopback, and returns its
   * variables.
   */
  openToCommands(): Promise<Readonly<Record<string, string>>>;
}

interface Surroundings {
  readonly nodes: readonly TargetNode[];
  /** Absent: only HTTP. */
  readonly certificate: RunCertificate | undefined;
  readonly identityOf: IdentityOf;
  /** The main port of a node. `undefined`: it has none. */
  calleeOf(node: TargetNode): Callee | undefined;
}

/** For a development server to compile the handler. */
const firstWebhookMs = 60_000;

export async function deployStandIns(options: DeployOptions, around: Surroundings): Promise<LinkedStandIns> {
  const { target, plane, runDirectory, keepEvidence, now, atEnd } = options;
  const identity = around.certificate && { key: around.certificate.key, cert: around.certificate.cert };
  const openFile = (): JsonLinesFile => openJsonLines(path.join(runDirectory, runFiles.standIns));
  // Without stand-ins, there may still be mails.
  let file = target.standIns && openFile();
  atEnd(() => file?.close());
  const remark = firstFew(options.remark);
  const standIns = await startStandIns(target.standIns ?? {}, {
    identity,
    urlsOf: webhookLinks(options, around),
    withoutSmtpLogin: target.project?.withoutSmtpLogin?.(options.deployment.targetOptions ?? {}) ?? [],
    compileMs: target.project?.application === undefined ? 0 : firstWebhookMs,
    heldFrom: (name) => plane.inFlight().filter((one) => one.edge.from === name && plane.isHeld(one)).length,
    now,
    onCall(call) {
      keepEvidence(() => {
        file ??= openFile();
        file.append(options.secrets.shown(call, 'strict'));
      });
      const { standIn, isEffect, ignoredKeyHeader: header } = call;
      if (isEffect && header !== undefined)
        remark(
          `the stand-in ${standIn} ignores the keys that calls carry; if the real service honours them, add idempotency: '${header}'`,
        );
    },
    variables: variablesIn(
      target.services?.(options.deployment.targetOptions ?? {}).settings,
      target.project?.application && process.env,
    ),
    onRemark: remark,
    onMistake: firstFew(options.mistake),
    atEnd,
  });
  recordMailsToNodes(plane, around.nodes, standIns);
  const { inboxPorts, openInbox } = await serveInbox(options, standIns);
  const linked: LinkedStandIns = {
    ...standIns,
    inboxPorts,
    async openToCommands() {
      for (const [name, { dialect }] of Object.entries(target.standIns ?? {}))
        if (dialect?.takesMoney) standIns.origins.set(name, (await linked.linkTo(name, clientCaller).listen()).url);
      return { SEAMPROOF_INBOX: `http://127.0.0.1:${await openInbox()}` };
    },
    linkTo(to, from, port = 0) {
      const address = standIns.addresses.get(to);
      if (address === undefined) throw new Error(`there is no stand-in ${to}`);
      const inPlain = target.standIns?.[to]?.protocol === 'smtp' ? 'turn its TLS off' : `call http://${to}`;
      const onDistrust = (): void =>
        standIns.addMistake(
          `the certificate of the stand-in ${to} was refused by ${from}; make its client trust the file in $SSL_CERT_FILE, or ${inPlain}`,
        );
      return plane.link({ from, to }, address.atPorts?.get(port) ?? address, {
        tls: defined({ identity, onDistrust }),
      });
    },
  };
  return linked;
}

/** A server such as Mailpit stands in for the provider too, but only its link shows what it has got. */
function recordMailsToNodes(
  plane: DeployOptions['plane'],
  nodes: readonly TargetNode[],
  standIns: StartedStandIns,
): void {
  plane.onTraffic(({ to, effect, forwardedAt, receivedAt }, mail) => {
    const mayBeAccepted = effect === 'applied' || (effect === 'unknown' && forwardedAt !== undefined);
    if (mail === undefined || !mayBeAccepted || standIns.names.includes(to)) return;
    const standIn = nodes.find(({ name }) => name === to)?.role ?? to;
    void standIns.addMail(mail, { standIn, status: effect === 'applied' ? 250 : 0, at: forwardedAt ?? receivedAt });
  });
}

function webhookLinks({ target, plane, protocols }: DeployOptions, { nodes, identityOf, calleeOf }: Surroundings) {
  const open = async (from: string, role: string): Promise<readonly string[]> => {
    const urls: string[] = [];
    for (const node of nodes.filter((one) => one.role === role)) {
      const callee = calleeOf(node);
      if (callee === undefined) throw new Error(`${role} has no known port; list it under \`expose\` of the service`);
      const spoken = clientLinkTo(mainPortOf(target.ports?.[role]), protocols, identityOf);
      urls.push((await plane.link({ from, to: node.name }, callee, spoken).listen()).url);
    }
    if (urls.length > 0) return urls;
    throw new Error(`there is no role ${role}, only ${[...new Set(nodes.map((node) => node.role))].join(', ')}`);
  };
  const opened = new Map<string, Promise<readonly string[]>>();
  return (from: string, role: string): Promise<readonly string[]> => {
    const urls = opened.get(`${from} ${role}`) ?? open(from, role);
    opened.set(`${from} ${role}`, urls);
    return urls;
  };
}

/** An unknown name doesn't keep a run from being valid: many programs look for updates, or send telemetry. */
export function outsideOf({
  target,
  deployment,
  remark,
}: Pick<DeployOptions, 'target' | 'deployment' | 'remark'>): Outside {
  const remarkOnName = firstFew(remark);
  const standIns = Object.keys(target.standIns ?? {});
  const named = variablesIn(target.services?.(deployment.targetOptions ?? {}).settings)
    .flatMap(({ name, value }) => hostIn(name, value) ?? [])
    .filter(({ host }) => host.includes('.') && !standIns.includes(host));
  const lineFor = (host: string): string => {
    const provider = providerAt(host);
    if (provider !== undefined) return `'${host}': providerStandIn('${provider}')`;
    const isMail = /smtp|mailpit|mailhog/.test(host) || named.some((one) => one.host === host && one.isMail);
    const ofHttp = "standIn({ routes: { 'POST /*': (_request, { id }) => Response.json({ id }) } })";
    return `'${host}': ${isMail ? 'mailStandIn()' : ofHttp}`;
  };
  const told = new Set<string>();
  return {
    standIns,
    onUnknownName(node, name) {
      if (target.project?.without.includes(name)) return remarkOnName(`${node} looks for ${name}, which is left out`);
      const advice = `; that is harmless for an update check, but if customers need it, add to the target: standIns: { ${lineFor(name)} }`;
      remarkOnName(`${node} can't find the host ${name}${isOutsideName(name) ? advice : ''}`);
      told.add(name);
      // A journey often ends at the first, and each further one would cost a run.
      if (!named.some(({ host }) => host === name)) return;
      for (const { host } of named.filter((one) => !told.has(one.host)))
        remarkOnName(`a variable also names ${host}; if that is called later, add: ${lineFor(host)}`);
    },
    onOwnTrust: (node, variable) =>
      remark(`${node} sets ${variable} itself, so it may not trust the stand-ins; unset it, or call them by http://`),
  };
}

function firstFew(say: (text: string) => void): (text: string) => void {
  const said = new Set<string>();
  return (text) => {
    if (said.has(text) || said.size === remarksMax) return;
    said.add(text);
    say(text);
  };
}
