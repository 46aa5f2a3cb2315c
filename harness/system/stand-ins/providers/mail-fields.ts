/** The fields that the bodies of all mail APIs have. */
import { z } from 'zod';
import type { Mail } from '../../../../core/evidence/mails.ts';

export const optionalText = z
  .string()
  .nullish()
  .transform((text) => text ?? '');

export const optionalList = <Item>(item: z.ZodType<Item>): z.ZodType<Item[]> =>
  z
    .array(item)
    .nullish()
    .transform((items) => items ?? []);

/** As a header has them: `Ann <ann@mail.example>, bob@mail.example`. */
export const addresses = z
  .union([z.string(), z.array(z.string())])
  .nullish()
  .transform((given) => [given].flat().join(', '));

/** Without names, as an envelope of SMTP has them. */
const bare = (header: string): string[] =>
  header.replace(/"[^"]*"|[^,<>]*</g, ' ').match(/[^\s,;<>]+@[^\s,;<>]+/g) ?? [];

export const someAddresses = addresses.refine((header) => bare(header).length > 0, 'expected an email address');

type AddressHeaders = Readonly<Record<'from' | 'to' | 'cc' | 'bcc' | 'reply-to', string>>;

export const addressedBy = (headers: AddressHeaders): Pick<Mail, 'from' | 'to' | 'headers'> => ({
  from: bare(headers.from)[0] ?? '',
  to: [headers.to, headers.cc, headers.bcc].flatMap(bare),
  headers: Object.fromEntries(Object.entries(headers).filter(([, value]) => value !== '')),
});

/** Only the provider has the template. A test still finds its link among the values. */
export const ofTemplate = (id: string | number, values: unknown): { subject: string; text: string } => ({
  subject: `template ${id}`,
  text: JSON.stringify(values ?? {}, null, 2),
});
