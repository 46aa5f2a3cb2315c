/** SendGrid's API for mails. It has no idempotency keys. */
import { z } from 'zod';
import type { Dialect } from '../definition.ts';
import { addressedBy, ofTemplate, optionalList, optionalText } from './mail-fields.ts';
import { jsonRoutes, type Provider } from './provider.ts';

const dialect: Dialect = {
  provider: 'sendgrid',
  errorOf: (_status, message) => ({ errors: [{ message, field: null, help: null }] }),
};
const route = jsonRoutes(dialect, 400);

const address = z
  .object({ email: z.string().includes('@'), name: optionalText })
  .transform(({ email, name }) => (name ? `"${name.replaceAll('"', '')}" <${email}>` : email));
const personalization = z.object({
  to: z.array(address).min(1),
  cc: optionalList(address),
  bcc: optionalList(address),
  subject: optionalText,
  dynamic_template_data: z.unknown().optional(),
});
const mail = z.object({
  from: address,
  reply_to: address.nullish(),
  personalizations: z.array(personalization).min(1),
  subject: optionalText,
  content: optionalList(z.object({ type: z.string(), value: z.string() })),
  template_id: optionalText,
  attachments: optionalList(z.object({ filename: optionalText })),
});

/** Also in its sandbox mode, which a team turns on only so that tests mail nobody. */
const send = route(mail, (body, { id, sendMail }) => {
  const contentOf = (type: string): string => body.content.find((one) => one.type === type)?.value ?? '';
  for (const { to, cc, bcc, subject, dynamic_template_data: values } of body.personalizations)
    sendMail({
      ...addressedBy({
        from: body.from,
        to: to.join(),
        cc: cc.join(),
        bcc: bcc.join(),
        'reply-to': body.reply_to ?? '',
      }),
      subject: subject || body.subject,
      text: contentOf('text/plain'),
      html: contentOf('text/html'),
      ...(body.template_id !== '' && ofTemplate(body.template_id, values)),
      attachments: body.attachments.map(({ filename }) => filename),
    });
  return new Response(null, { status: 202, headers: { 'x-message-id': id } });
});

export const sendgrid: Provider = {
  hosts: ['api.sendgrid.com'],
  packages: [
    '@sendgrid/mail',
    'sendgrid',
    'sendgrid-ruby',
    'sendgrid/sendgrid',
    'sendgrid/sendgrid-go',
    'sendgrid-java',
  ],
  keyVariables: /(?:^|_)SEND_?GRID_+(?:API_?)?(?:KEY|TOKEN)$/i,
  placeholderKey: 'SG.placeholder',
  standIn: () => ({ dialect, routes: { 'POST /v3/mail/send': send } }),
};
