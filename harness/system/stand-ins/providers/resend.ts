/** Resend's API for mails. It honours idempotency keys. */
import { randomUUID } from 'node:crypto';
import { z } from 'zod';
import type { Dialect, ProviderContext } from '../definition.ts';
import { addressedBy, addresses, ofTemplate, optionalList, optionalText, someAddresses } from './mail-fields.ts';
import { jsonRoutes, type Provider } from './provider.ts';

const errorNames: Readonly<Record<number, string>> = {
  404: 'not_found',
  409: 'invalid_idempotent_request',
  422: 'validation_error',
};
const errorOf: Dialect['errorOf'] = (statusCode, message) => ({
  statusCode,
  message,
  name: errorNames[statusCode] ?? 'application_error',
});
const dialect: Dialect = {
  provider: 'resend',
  errorOf,
  keeps: (status) => status < 300,
  reusedKey: { status: 409, body: errorOf(409, 'this key was used for another request') },
};
const route = jsonRoutes(dialect, 422);

const mail = z.object({
  from: addresses,
  to: someAddresses,
  cc: addresses,
  bcc: addresses,
  reply_to: addresses,
  subject: optionalText,
  text: optionalText,
  html: optionalText,
  template: z.object({ id: z.string(), variables: z.unknown().optional() }).nullish(),
  attachments: optionalList(z.object({ filename: optionalText.catch('') })),
});

function send(
  { from, to, cc, bcc, reply_to, template, attachments, ...content }: z.infer<typeof mail>,
  { sendMail }: ProviderContext,
): object {
  sendMail({
    ...addressedBy({ from, to, cc, bcc, 'reply-to': reply_to }),
    ...content,
    ...(template && ofTemplate(template.id, template.variables)),
    attachments: attachments.map(({ filename }) => filename),
  });
  return { id: randomUUID() };
}

/** No effect, because an address is a contact only once. */
const addContact = route(z.object({ email: someAddresses }), () => ({ object: 'contact', id: randomUUID() }));

export const resend: Provider = {
  hosts: ['api.resend.com'],
  packages: ['resend', 'resend/resend-go', 'resend/resend-php', 'resend/resend-laravel', 'resend-java'],
  keyVariables: /(?:^|_)RESEND_+(?:API_?)?(?:KEY|TOKEN)$/i,
  placeholderKey: 're_placeholder',
  baseUrl: { variables: ['RESEND_BASE_URL', 'RESEND_API_URL'], path: '' },
  standIn: () => ({
    dialect,
    idempotency: 'Idempotency-Key',
    routes: {
      'POST /emails': route(mail, send),
      'POST /emails/batch': route(z.array(mail), (all, context) => ({ data: all.map((one) => send(one, context)) })),
      'POST /contacts': addContact,
      'POST /audiences/:id/contacts': addContact,
    },
  }),
};
