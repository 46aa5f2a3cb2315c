// An API that puts each new customer into an outbox in Redis, a worker that sends their welcome mails with nodemailer,
// and a mail server such as Mailpit. With MISTAKE=takes-first, the worker removes a customer before it sends the mail.
import http from 'node:http';
import { setTimeout } from 'node:timers/promises';

const { SMTP_HOST, SMTP_PORT, MISTAKE } = process.env;
const auth = { user: 'shop', pass: 'only-in-the-source-7' };

// The client repeats a command whose reply was lost. That must not put the customer into the outbox again.
const signUp = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('SADD', KEYS[2], ARGV[1]) end return 1";

async function connectToRedis() {
  const { Redis } = await import('ioredis');
  return new Redis('redis://redis', { maxRetriesPerRequest: null }).on('error', console.log);
}

const roles = {
  async api() {
    const redis = await connectToRedis();
    http
      .createServer(async (request, response) => {
        const address = new URL(request.url, 'http://api').searchParams.get('address');
        if (address !== null) await redis.eval(signUp, 2, 'customers', 'outbox', address);
        response.writeHead(202).end();
      })
      .listen(8080);
  },

  async worker() {
    const { createTransport } = await import('nodemailer');
    const transport = createTransport({ host: SMTP_HOST, port: Number(SMTP_PORT), auth });
    const send = (to) =>
      transport
        .sendMail({ from: 'shop@shop.example', to, subject: 'Grüß dich', text: `Hello ${to}` })
        .catch((error) => {
          console.log(error.message);
          return setTimeout(100).then(() => send(to));
        });
    const redis = await connectToRedis();
    for (; ; await setTimeout(100)) {
      const address = await (MISTAKE === 'takes-first' ? redis.spop('outbox') : redis.srandmember('outbox'));
      if (address === null) continue;
      await send(address);
      await redis.srem('outbox', address);
    }
  },

  /** Needs no store. It sends one mail with each kind of TLS, and ignores errors. */
  async sender() {
    const { createTransport } = await import('nodemailer');
    http
      .createServer(async (request, response) => {
        const to = new URL(request.url, 'http://api').searchParams.get('address');
        for (const port of to === null ? [] : [465, 587])
          await createTransport({ host: 'smtp.example', port, requireTLS: true, auth })
            .sendMail({ from: 'shop@shop.example', to, subject: `${port}` })
            .catch(console.log);
        response.writeHead(202).end();
      })
      .listen(8080);
  },

  async mailbox() {
    const { SMTPServer } = await import('smtp-server');
    new SMTPServer({ disabledCommands: ['STARTTLS', 'AUTH'], disableReverseLookup: true })
      .on('error', console.log)
      .listen(1025);
  },
};

await roles[process.argv[2]]();
