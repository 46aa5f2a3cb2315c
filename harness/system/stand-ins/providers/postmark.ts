/** Postmark's API for mails. It has no idempotency keys. */
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Dialect, ProviderContext } from '../definition.ts';
import { addressedBy, addresses, ofTemplate, optionalList, optionalText, someAddresses } from './mail-fields.ts';
import { jsonRoutes, type Provider } from './provider.ts';

const invalidRequest = 300;
const dialect: Dialect = {
  provider: 'postmark',
  errorOf: (status, message) => ({ ErrorCode: status === 422 ? invalidRequest : status, Message: message }),
};
const route = jsonRoutes(dialect, 422);

const mail = z.object({
  From: someAddresses,
  To: someAddresses,
  Cc: addresses,
  Bcc: addresses,
  ReplyTo: addresses,
  Subject: optionalText,
  TextBody: optionalText,
  HtmlBody: optionalText,
  TemplateId: z.union([z.number(), z.string()]).nullish(),
  TemplateAlias: optionalText,
  TemplateModel: z.unknown().optional(),
  Attachments: optionalList(z.object({ Name: optionalText })),
});

function send(body: z.infer<typeof mail>, { sendMail }: ProviderContext): object {
  const template = body.TemplateId || body.TemplateAlias;
  sendMail({
    ...addressedBy({ from: body.From, to: body.To, cc: body.Cc, bcc: body.Bcc, 'reply-to': body.ReplyTo }),
    subject: body.Subject,
    text: body.TextBody,
    html: body.HtmlBody,
    ...(template !== '' && ofTemplate(template, body.TemplateModel)),
    attachments: body.Attachments.map(({ Name }) => Name),
  });
  return { To: body.To, SubmittedAt: new Date(), MessageID: randomUUID(), ErrorCode: 0, Message: 'OK' };
}

export const postmark: Provider = {
  hosts: ['api.postmarkapp.com'],
  packages: ['postmark', 'postmarker', 'postmark-rails', 'wildbit/postmark-php', 'symfony/postmark-mailer'],
  keyVariables: /(?:^|_)POSTMARK_\w*(?:KEY|TOKEN)$/i,
  placeholderKey: 'POSTMARK_API_TEST',
  standIn: () => ({
    dialect,
    routes: {
      'POST /email': route(mail, send),
      'POST /email/withTemplate': route(mail, send),
      'POST /email/withTemplate/': route(mail, send),
      'POST /email/batch': route(z.array(mail), (all, context) => all.map((one) => send(one, context))),
      'POST /email/batchWithTemplates': route(z.object({ Messages: z.array(mail) }), ({ Messages }, context) =>
        Messages.map((one) => send(one, context)),
      ),
    },
  }),
};
