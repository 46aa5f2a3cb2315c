/** Starts the stand-ins of a run, in the harness's own process. */

import { setMaxListeners } from 'node:events';
import type { SentMail } from '../../../core/contracts/mails.ts';
import type { StandInCall, StandIns } from '../../../core/contracts/stand-ins.ts';
import { counted } from '../../../core/util/counted.ts';
import { withDeadline } from '../../../core/util/deadline.ts';
import { defined } from '../../../core/util/defined.ts';
import { messageOf } from '../../../core/util/message-of.ts';
import type { Address, TlsIdentity } from '../../../proxy/index.ts';
import type { StandIn, Variable } from './definition.ts';
import { type Firsts, saveKeys } from './idempotency.ts';
import { type Inbox, openInbox } from './inbox/index.ts';
import { callOfMail, type MailArrival } from './mail-call.ts';
import { type Handled, responderOf } from './respond.ts';
import { type Served, serve } from './server.ts';
import { strayErrors } from './stray-errors.ts';
import { openWebhooks } from './webhooks.ts';

export interface StandInsOptions {
  /** Absent: only HTTP. */
  readonly identity: TlsIdentity | undefined;
  /** See `WebhookOptions`. */
  urlsOf(standIn: string, role: string): Promise<readonly string[]>;
  readonly heldFrom?: (standIn: string) => number;
  readonly compileMs?: number;
  readonly withoutSmtpLogin?: readonly string[];
  now(): number;
  onCall(call: StandInCall): void;
  onMistake(text: string): void;
  readonly onRemark?: (text: string) => void;
  readonly variables?: readonly Variable[];
  atEnd(stop: () => void): void;
  /** After this time, a handler counts as hung. */
  readonly handlerMs?: number;
}

export interface StartedStandIns extends StandIns {
  /** Where each stand-in answers, past the proxies. */
  readonly addresses: ReadonlyMap<string, Address & Pick<Served, 'atPorts'>>;
  readonly inbox: Inbox;
  /** See `ProviderContext`. */
  readonly origins: Map<string, string>;
  /** Records a mail among the calls. */
  addMail(mail: SentMail, arrival: MailArrival): Promise<void>;
  addMistake(text: string): void;
}

export async function startStandIns(
  definitions: Readonly<Record<string, StandIn>>,
  {
    identity,
    withoutSmtpLogin,
    urlsOf,
    heldFrom,
    compileMs = 0,
    now,
    onCall,
    onMistake,
    onRemark,
    variables = [],
    atEnd,
    handlerMs = 10_000,
  }: StandInsOptions,
): Promise<StartedStandIns> {
  const calls: StandInCall[] = [];
  const keptCalls: StandInCall[] = [];
  const inboxReads: number[] = [];
  const keysOfEach: Firsts<Handled>[] = [];
  const mistakes: string[] = [];
  const addresses = new Map<string, Address & Pick<Served, 'atPorts'>>();
  const work: StandIns['pendingWork'][] = [];
  const end = new AbortController();
  const { signal } = end;
  setMaxListeners(0, signal);
  const record = (call: StandInCall): void => {
    if (signal.aborted) return;
    calls.push(call);
    keptCalls.push(call);
    onCall(call);
  };
  const addMistake = (text: string): void => {
    if (signal.aborted) return;
    mistakes.push(text);
    onMistake(text);
  };
  const armedDeclines = new Set<{ isUsed: boolean }>();
  const mustDecline = (): boolean => {
    const [next] = armedDeclines;
    if (next !== undefined) next.isUsed = armedDeclines.delete(next);
    return next !== undefined;
  };
  const declineNext = (): (() => boolean) => {
    const decline = { isUsed: false };
    armedDeclines.add(decline);
    return () => {
      armedDeclines.delete(decline);
      return decline.isUsed;
    };
  };
  const deployment = { origins: new Map<string, string>() };
  const sources = new WeakMap<StandInCall, Buffer>();
  let unparsed = 0;
  work.push(() => (unparsed === 0 ? undefined : 'a mail that is being read'));
  const addMail: StartedStandIns['addMail'] = async (mail, arrival) => {
    unparsed += 1;
    const call = await callOfMail(mail, arrival);
    sources.set(call, mail.content);
    record(call);
    unparsed -= 1;
  };
  const serveSmtp = async (name: string, mistake: (what: string) => void): Promise<Served> => {
    const { serveMail } = await import('./mail-server.ts');
    const accept = (mail: SentMail): Promise<void> => addMail(mail, { standIn: name, status: 250, at: now() });
    return serveMail({ name, identity, mistake, now, accept, hasLogin: !withoutSmtpLogin?.includes(name) });
  };
  const serveHttp = async (name: string, mistake: (what: string) => void, definition: StandIn): Promise<Served> => {
    const onStray = (error: unknown): void => mistake(`threw in a timer or an unawaited promise: ${messageOf(error)}`);
    let running = 0;
    const limited = <Result>(run: () => Result | Promise<Result>): Promise<Result> => {
      running += 1;
      return withDeadline(
        signal,
        // A provider's page may wait for its webhooks.
        handlerMs + (definition.dialect?.webhooksTo === undefined ? 0 : compileMs),
        (deadline) =>
          new Promise<Result>((resolve, reject) => {
            deadline.addEventListener('abort', () => reject(deadline.reason));
            Promise.resolve()
              .then(() => strayErrors.run(onStray, run))
              .then(resolve, reject);
          }),
      ).finally(() => {
        running -= 1;
      });
    };
    const held = (): number => heldFrom?.(name) ?? 0;
    const remark = (what: string): void => onRemark?.(`the stand-in ${name} ${what}`);
    const webhooks = openWebhooks({ name, urlsOf: (role) => urlsOf(name, role), mistake, held, compileMs, signal });
    const firsts: Firsts<Handled> = new Map();
    keysOfEach.push(firsts);
    const respond = responderOf(definition, {
      name,
      firsts,
      limited,
      webhookAfter: webhooks.after,
      now,
      record,
      mistake,
      forProvider: { variables, deployment, mustDecline, mistake, remark, untilDelivered: webhooks.untilDelivered },
    });
    return {
      ...(await serve({ identity, respond, mistake })),
      pendingWork: () =>
        running === 0 ? webhooks.pendingWork() : `${counted`${running} running handler[s]`} of ${name}`,
    };
  };
  for (const [name, definition] of Object.entries(definitions)) {
    const mistake = (what: string): void => addMistake(`the stand-in ${name} ${what}`);
    const served = await (definition.protocol === 'smtp' ? serveSmtp : serveHttp)(name, mistake, definition);
    atEnd(served.close);
    addresses.set(name, { ...served.address, ...defined({ atPorts: served.atPorts }) });
    work.push(() => served.pendingWork?.());
  }
  atEnd(() => end.abort());
  return {
    names: [...addresses.keys()],
    addresses,
    calls,
    keptCalls,
    inboxReads,
    save() {
      const { length } = keptCalls;
      const restoreEach = keysOfEach.map(saveKeys);
      return () => {
        keptCalls.splice(length);
        for (const restore of restoreEach) restore();
      };
    },
    ...(Object.values(definitions).some(({ dialect }) => dialect?.takesMoney) && { declineNext }),
    mistakes,
    addMistake,
    addMail,
    origins: deployment.origins,
    inbox: openInbox({ calls: keptCalls, sources, reads: inboxReads, now, remark: (text) => onRemark?.(text) }),
    pendingWork: () => work.flatMap((pending) => pending() ?? []).join('; ') || undefined,
  };
}
