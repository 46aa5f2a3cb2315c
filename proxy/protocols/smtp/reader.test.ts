import { describe, expect, it } from 'vitest';
import {
  type Conversation,
  itKeepsTheLawsOfReaders,
  readAll,
  readConversation,
} from '../../messages/test-support/conversation.ts';
import { createReader } from './index.ts';
import { recognise, upgrade } from './opening.ts';

/** Each turn begins with `C: ` or `S: `, and has `|` for the end of a line. */
const talk = (...turns: readonly string[]): Conversation =>
  turns.map((turn) => ({
    side: turn.startsWith('C') ? 'fromCaller' : 'fromCallee',
    bytes: Buffer.from(turn.slice(3).replaceAll('|', '\r\n')),
  }));
const hello = ['S: 220 mail.example|', 'C: EHLO api|', 'S: 250-mail.example|250 PIPELINING|'];
const envelope = 'C: MAIL FROM:<shop@a.example> SIZE=9|RCPT TO:<ann@b.example>|';

const pipelined = talk(
  ...hello,
  `${envelope}RCPT TO:<nobody@b.example>|rcpt to: bob@b.example|DATA|`,
  'S: 250 ok|250 ok|550 unknown|250 ok|354 go on|',
  'C: Subject: one||..dot|QUIT|.|MAIL FROM:<>|RCPT TO:<@relay.example:cy@b.example>|DATA|',
  'S: 250-queued|250 as 17|250 ok|250 ok|354 go on|',
  'C: .|QUIT|',
  'S: 451 later|221 bye|',
);
const chunked = talk(
  ...hello,
  `${envelope}BDAT 18|Subject: one||.xBDAT 3 LAST|.|`,
  'S: 250 ok|250 ok|250 ok|250 queued|',
  `${envelope}BDAT 2|hiBDAT 0 LAST|NOOP|`,
  'S: 250 ok|250 ok|250 ok|554 spam|250 ok|',
);
const recorded = (name: string): Conversation => readConversation(new URL(`test-support/${name}.txt`, import.meta.url));

function read(conversation: Conversation) {
  const reader = createReader();
  const { requests, isOpaque } = readAll(reader, conversation);
  const mails = requests.map(({ head, answer }, at) => {
    const { from, to, content } = reader.takeMail?.(at + 1) ?? {};
    const told = answer && `${answer.effect} ${answer.problem ?? ''}`.trim();
    return { method: head.method, from, to, content: content?.toString().replaceAll('\r\n', '|'), told };
  });
  return { mails, requests, isOpaque };
}

itKeepsTheLawsOfReaders(createReader, {
  'a pipelined session': pipelined,
  'a session with BDAT': chunked,
  'a session of nodemailer': recorded('nodemailer'),
  'a session of smtplib': recorded('smtplib'),
});

describe('the reader of SMTP', () => {
  it('finds each mail of a pipeline, with the recipients that were accepted and without dot-stuffing', () => {
    expect(read(pipelined).mails).toEqual([
      {
        method: 'DATA',
        from: 'shop@a.example',
        to: ['ann@b.example', 'bob@b.example'],
        content: 'Subject: one||.dot|QUIT|',
        told: 'applied',
      },
      { method: 'DATA', from: '', to: ['cy@b.example'], content: '', told: 'none 451' },
    ]);
  });

  it('takes the last chunk of BDAT for the request, and all chunks as they are for the mail', () => {
    const { mails, requests } = read(chunked);
    expect(mails).toMatchObject([
      { method: 'BDAT', content: 'Subject: one||.x.|', told: 'applied' },
      { method: 'BDAT', content: 'hi', told: 'none 554' },
    ]);
    expect(requests[0]?.head).toMatchObject({ command: 'DATA', path: 'ann@b.example' });
  });

  it.each(['nodemailer', 'smtplib'])('finds nothing but the mail in a session of %s with AUTH', (name) => {
    expect(read(recorded(name))).toMatchObject({
      mails: [{ to: ['ann@b.example'], told: 'applied' }],
      isOpaque: false,
    });
  });

  it('reads commands again after DATA was refused', () => {
    const refused = [`${envelope}DATA|`, 'S: 250 ok|450 busy|554 no recipients|', 'C: RSET|', 'S: 250 ok|'];
    const sent = [`${envelope}DATA|`, 'S: 250 ok|250 ok|354 go on|', 'C: hi|.|', 'S: 250 ok|'];
    expect(read(talk(...hello, ...refused, ...sent)).mails).toMatchObject([{ content: 'hi|', told: 'applied' }]);
  });

  it('counts a mail whose end only the server has seen, and reads no further', () => {
    const bare = talk(...hello, `${envelope}DATA|`, 'S: 250 ok|250 ok|354 go on|', 'C: hi\n.\n', 'S: 250 ok|');
    expect(read(bare)).toMatchObject({ mails: [{ told: 'applied' }], isOpaque: true });
  });

  it.each([
    ['220 go ahead', true],
    ['454 not now', false],
  ])('after STARTTLS and %s, reads no further: %s', (reply, isOpaque) => {
    expect(read(talk(...hello, 'C: STARTTLS|', `S: ${reply}|`)).isOpaque).toBe(isOpaque);
  });
});

const first = (fromCallee: string, fromCaller: string) => ({
  fromCallee: Buffer.from(fromCallee),
  fromCaller: Buffer.from(fromCaller),
});

it.each([
  ['220 mail.example ESMTP\r\n', '', true],
  ['220 mail\r\n', '', undefined],
  ['220 mail\r\n', 'helo api\r\n', true],
  ['220 files\r\n', 'USER ann\r\n', false],
  ['* OK IMAP\r\n', '', false],
  ['', 'EHLO api\r\n', false],
])('a server that says %j and hears %j speaks SMTP: %s', (greeting, said, isSmtp) => {
  expect(recognise(first(greeting, said))).toBe(isSmtp);
});

it('leaves the reader the reply to STARTTLS as its greeting, and waits for that command only until another comes', () => {
  const replies = '220 a\r\n250 b\r\n220 c\r\n';
  expect(upgrade(first(replies, 'EHLO a\r\nSTARTTLS\r\n\x16\x03'))).toEqual({ fromCaller: 18, fromCallee: 14 });
  expect(upgrade(first(replies, 'EHLO a\r\nSTART'))).toBeUndefined();
  expect(upgrade(first(replies, 'EHLO a\r\nAUTH PLAIN\r\n'))).toBe(false);
});
