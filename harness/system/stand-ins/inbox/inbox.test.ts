import { expect, it } from 'vitest';
import { providerStandIn } from '../providers/index.ts';
import { openStandIn, served } from '../test-support/open.ts';

/** Ann has a mail by SMTP, and then Bob one through an API. */
async function open(isMailHog: boolean) {
  const { url, addMail, inbox, calls } = await openStandIn('api.example', providerStandIn('resend'));
  const content = Buffer.from(
    'To: Ann Lee <ann@mail.example>\r\nSubject: Please confirm\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n?t=3D1',
  );
  await addMail(
    { from: 'shop@shop.example', to: ['ann@mail.example', 'audit@shop.example'], content },
    { standIn: 'smtp', status: 250, at: 0 },
  );
  const html =
    '<style>p { color: #333333 }</style><!-- a > 1 --><p>&#50;46<span>810</span></p><a href="/r?a&amp;b">Open</a>';
  const body = JSON.stringify({ to: 'bob@mail.example', cc: 'ann@mail.example', subject: 'Receipt', html });
  await fetch(`${url}/emails`, { method: 'POST', body });
  const api = `${await served(inbox(isMailHog))}/api`;
  return { api, calls, read: async (path: string) => JSON.parse(await (await fetch(api + path)).text()) };
}

it.each([
  ['', ['Receipt', 'Please confirm']],
  ['to:"Ann@mail.example"', ['Please confirm']],
  ['subject:"please confirm" to:bob', []],
  ['to:"ann lee" bcc:audit', ['Please confirm']],
  ['cc:ann', ['Receipt']],
  ['333333', []],
  ['-confirm', ['Receipt']],
])("as Mailpit, it finds for '%s': %j", async (query, subjects) => {
  const { messages } = await (await open(false)).read(`/v1/search?query=${encodeURIComponent(query)}`);
  expect(messages).toMatchObject(subjects.map((Subject) => ({ Subject })));
});

it('as Mailpit, it shows a mail decoded, and a deleted one stays an effect', async () => {
  const { api, read, calls } = await open(false);
  const { ID, Text } = await read('/v1/message/latest');
  expect(Text).toContain('/r?a&b');
  await fetch(`${api}/v1/messages`, { method: 'DELETE', body: JSON.stringify({ IDs: [ID] }) });
  expect((await read('/v1/message/latest')).Text).toContain('?t=1');
  expect([(await read('/v1/messages')).total, calls.length]).toEqual([1, 2]);
});

it('as MailHog, it shows a mail as it was sent', async () => {
  const { read } = await open(true);
  expect((await read('/v2/search?kind=to&query=audit')).items).toMatchObject([
    {
      To: [{ Mailbox: 'ann' }, { Mailbox: 'audit' }],
      Content: { Headers: { Subject: ['Please confirm'] }, Body: '?t=3D1' },
    },
  ]);
  expect(await read('/v1/messages')).toHaveLength(2);
});

it('as Mailpit, it shows the latest mail that a query finds, which is then read', async () => {
  const { api, read } = await open(false);
  const view = (path: string) => fetch(new URL(`/view/latest.${path}`, api));
  expect(await (await view('txt')).text()).toBe('246810\nOpen ( /r?a&b )');
  expect((await read('/v1/message/latest?query=is:unread')).Subject).toBe('Please confirm');
  expect(await (await view('txt?query=to:ann')).text()).toContain('?t=1');
  for (const path of ['txt?query=to:eve', 'html?query=to:ann']) expect((await view(path)).status).toBe(404);
});

it.each(['v1/search?query=larger:1M', 'v1/search?query=after:soon', 'v2/search?kind=cc&query=a'])(
  'refuses %s',
  async (path) => expect((await fetch(`${(await open(false)).api}/${path}`)).status).toBe(400),
);

it('as MailDev, it lists the oldest email first, filters and deletes', async () => {
  const { api, read } = await open(false);
  const ofAnn = { to: [{ address: 'ann@mail.example', name: 'Ann Lee' }], text: '?t=1' };
  expect(await read('/../email')).toMatchObject([ofAnn, { subject: 'Receipt' }]);
  expect(await read('/../email?to.address=ann@mail.example')).toMatchObject([ofAnn]);
  await fetch(new URL('/email/all', api), { method: 'DELETE' });
  expect(await read('/../email')).toEqual([]);
});

it('as MailCatcher, it lists the oldest email first, and keeps its numbers after a deletion', async () => {
  const { api, read, calls } = await open(false);
  const ask = (path: string, method = 'GET') => fetch(new URL(path, api), { method });
  expect((await ask('/')).status).toBe(200);
  expect(await read('/../messages')).toMatchObject([{ id: 1, sender: '<shop@shop.example>' }, { id: 2 }]);
  expect(await (await ask('/messages/1.plain')).text()).toBe('?t=1\r\n');
  for (const path of ['1.html', '3.json']) expect((await ask(`/messages/${path}`)).status).toBe(404);
  expect((await ask('/messages/1', 'DELETE')).status).toBe(204);
  expect(await read('/../messages/2.json')).toMatchObject({ id: 2, subject: 'Receipt' });
  expect((await ask('/messages', 'DELETE')).status).toBe(204);
  expect([await read('/../messages'), calls.length]).toEqual([[], 2]);
});

it('as MailCatcher, it serves the bytes of an email and of each attachment', async () => {
  const { addMail, inbox } = await openStandIn('api.example', providerStandIn('resend'));
  const bytes = Buffer.from([0xff, 0x00, 0x89]);
  const file = (headers: string) =>
    `--b\r\n${headers}\r\nContent-Transfer-Encoding: base64\r\n\r\n${bytes.toString('base64')}\r\n`;
  const parts = [
    'Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\nContent-Type: text/plain; charset=latin1\r\n\r\nCafé\r\n',
    file('Content-Type: application/pdf\r\nContent-Disposition: attachment; filename=bill.pdf'),
    file('Content-Type: image/png\r\nContent-ID: <logo@shop.html>'),
  ];
  const content = Buffer.from(`${parts.join('')}--b--\r\n`, 'latin1');
  await addMail(
    { from: 'shop@shop.example', to: ['ann@mail.example'], content },
    { standIn: 'smtp', status: 250, at: 0 },
  );
  const url = await served(inbox(false));
  const get = async (path: string) => {
    const response = await fetch(url + path);
    return [response.headers.get('content-type'), Buffer.from(await response.arrayBuffer())];
  };
  expect(await get('/messages/1.eml')).toEqual(['message/rfc822', content]);
  const { attachments } = JSON.parse(await (await fetch(`${url}/messages/1.json`)).text());
  expect(attachments).toMatchObject([{ filename: 'bill.pdf', size: 3 }, { cid: 'logo@shop.html' }]);
  expect(await get(attachments[0].href)).toEqual(['application/pdf', bytes]);
  expect(await get('/messages/1/parts/logo@shop.html')).toEqual(['image/png', bytes]);
  expect((await fetch(`${url}/messages/1/parts/other`)).status).toBe(404);
});
