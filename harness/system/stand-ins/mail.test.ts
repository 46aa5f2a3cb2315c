/** The stand-in for mail behind a proxy, as nodes reach it. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { createTransport } from 'nodemailer';
import { beforeAll, expect, it, onTestFinished } from 'vitest';
import type { FaultAction } from '../../../core/contracts/links.ts';
import { mailsOf } from '../../../core/evidence/mails.ts';
import { issueCertificate, type RunCertificate } from '../../../proxy/index.ts';
import { openPlane } from '../../../proxy/protocols/http1/link/test-support/index.ts';
import { fateOf } from '../../../proxy/test-support/fate.ts';
import { registry } from '../../registry.ts';
import { mailStandIn, standInsSchema } from './definition.ts';
import { startStandIns } from './start.ts';

const name = 'smtp.example';
const host = '127.0.0.1';
const password = 'never-on-record';
const ignore = (): undefined => undefined;
const letter = { from: 'Shop <shop@a.example>', to: 'ann@b.example', subject: 'Grüß dich', text: '.Hello' };

let certificate: RunCertificate;
beforeAll(async () => {
  certificate = await issueCertificate([name]);
});

/** `calledPort`: the port of the outside name that the node calls. */
async function open(calledPort: number, action?: FaultAction) {
  const { ca, ...identity } = certificate;
  const links = openPlane({ protocol: registry.protocol, known: registry.protocols });
  const options = { identity, now: () => 0, onCall: ignore, onMistake: ignore, atEnd: onTestFinished };
  const started = await startStandIns({ [name]: mailStandIn() }, { ...options, urlsOf: async () => [] });
  const address = started.addresses.get(name) ?? { host, port: 0 };
  const callee = address.atPorts?.get(calledPort) ?? address;
  const { port } = await links.plane.openEdge({ from: 'api', to: name }, callee, { tls: { identity } });
  const heal = links.plane.addRule({ id: 'fault', decide: () => action });
  const send = (mail: object = {}, settings: object = {}) =>
    createTransport({
      host,
      port,
      secure: calledPort === 465,
      tls: { ca, servername: name },
      auth: { user: 'shop', pass: password },
      ...settings,
    }).sendMail({ ...letter, ...mail });
  return { ...links, ...started, port, heal, send };
}

it.each([
  ['no TLS', 25, { ignoreTLS: true, authMethod: 'CRAM-MD5' }],
  ['STARTTLS', 587, { requireTLS: true, authMethod: 'LOGIN' }],
  ['implicit TLS', 465, { authMethod: 'PLAIN' }],
])('with %s, a mail is one request and one effect, and its login is in neither', async (_, port, settings) => {
  const { send, recorded, calls, mistakes } = await open(port);
  await send({ bcc: 'bob@b.example', html: '<p>Hi</p>', attachments: [{ filename: 'a.pdf', content: 'x' }] }, settings);
  const records = await recorded(1);
  expect(records).toMatchObject([{ protocol: 'smtp', name: 'DATA', effect: 'applied', outcome: 'completed' }]);
  expect(calls.flatMap(mailsOf)).toMatchObject([
    {
      server: name,
      from: 'shop@a.example',
      to: ['ann@b.example', 'bob@b.example'],
      subject: 'Grüß dich',
      text: expect.stringMatching(/^\.Hello\s*$/),
      html: expect.stringContaining('<p>Hi</p>'),
      attachments: ['a.pdf'],
      headers: { from: 'Shop <shop@a.example>' },
    },
  ]);
  const forms = [password, btoa(password), btoa(`\0shop\0${password}`)];
  expect(forms.filter((form) => JSON.stringify([records, calls]).includes(form))).toEqual([]);
  expect(mistakes).toEqual([]);
});

it.each([
  ['lose-response', 1, { outcome: 'dropped', effect: 'applied' }, /ECONNRESET|closed/],
  ['refuse', 0, { outcome: 'dropped', effect: 'none' }, /ECONNRESET|closed/],
  ['fail', 0, { outcome: 'completed', effect: 'none', problem: '421' }, /421 4\.3\.0/],
] as const)('after %s under STARTTLS, the server has %i of that mail', async (does, count, record, error) => {
  const { send, heal, recorded, calls } = await open(587, { label: 'hit', does });
  await expect(send({ subject: 'hit' })).rejects.toThrow(error);
  heal();
  await send();
  expect((await recorded(2))[0]).toMatchObject({ ...record, faults: ['hit'] });
  expect(calls.filter((call) => mailsOf(call)[0]?.subject === 'hit')).toHaveLength(count);
});

it('the transient error comes after all of a long mail, and closes a connection that the client would keep', async () => {
  const { port, calls } = await open(25, { label: 'hit', does: 'fail' });
  const socket = connect(port, host);
  await once(socket, 'data');
  const fate = fateOf(socket);
  let heard = '';
  socket
    .on('data', (bytes) => (heard += bytes))
    .write('HELO api\r\nMAIL FROM:<>\r\nRCPT TO:<ann@b.example>\r\nDATA\r\n');
  await expect.poll(() => heard).toContain('354');
  socket.write(`${'long\r\n'.repeat(300_000)}.\r\n`);
  expect(await fate).toEqual({ how: 'end', text: expect.stringMatching(/354 .*\r\n421 .*\r\n$/) });
  expect(calls).toEqual([]);
});

it('a caller that has just connected is pending work, since its mail is no request yet', async () => {
  const { port, pendingWork } = await open(25);
  expect(pendingWork()).toBeUndefined();
  const socket = connect(port, host);
  await once(socket, 'data');
  expect(pendingWork()).toBe(`a new connection to ${name}`);
  socket.destroy();
  await expect.poll(pendingWork).toBeUndefined();
});

it('a call by HTTP, or with TLS at a port without, is a mistake that says what is expected', async () => {
  const { port, send, mistakes } = await open(587);
  await expect(fetch(`http://${host}:${port}/send`)).rejects.toThrow();
  await expect(send({}, { secure: true })).rejects.toThrow();
  expect(mistakes).toEqual([expect.stringContaining('standIn({ routes })'), expect.stringContaining('port 465')]);
});

it('a wrong definition is refused with the right one', () => {
  expect(() => Reflect.apply(mailStandIn, undefined, [{ port: 25 }])).toThrow(/expected no options.*mailStandIn\(\)/);
  expect(standInsSchema.safeParse({ [name]: mailStandIn }).error?.message).toContain('or mailStandIn()');
});

it('offers no login in place of a server that has none, so that empty credentials work', async () => {
  const options = { now: () => 0, onCall: ignore, onMistake: ignore, atEnd: onTestFinished, urlsOf: async () => [] };
  const { addresses, calls } = await startStandIns(
    { catcher: mailStandIn(), maildev: mailStandIn() },
    { ...options, identity: undefined, withoutSmtpLogin: ['catcher'] },
  );
  const sendTo = (server: string) =>
    createTransport({ ...addresses.get(server), auth: { user: '', pass: '' } }).sendMail(letter);
  await sendTo('catcher');
  await expect(sendTo('maildev')).rejects.toThrow('Missing credentials');
  expect(calls).toHaveLength(1);
});
