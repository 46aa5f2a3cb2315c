/**
 * What web frameworks and their common extensions write for themselves. Every application would otherwise get the same
 * questions about it. The rows of sessions still count, because a second one may show that a credential worked twice.
 *
 * A table that an application may name itself, such as `sessions` or `users`, is known only by its columns.
 */
import type { Change } from '../model/index.ts';

export interface FrameworkTable {
  readonly of: string;
  /** Exact names, without the store, the database or the schema. */
  readonly names?: readonly string[];
  /** A table of any name is this one if a new row has all of these. */
  readonly columns?: readonly string[];
  /** The columns that are not compared. */
  readonly bookkeeping?: readonly string[] | 'all';
  /** These are signed or random. They are compared as far as masks allow, and the sight test doesn't ask about them. */
  readonly opaque?: readonly string[];
}

const tables: readonly FrameworkTable[] = [
  { of: 'Django', names: ['django_session'], opaque: ['session_data'] },
  {
    of: 'Django',
    names: ['auth_user'],
    columns: ['password', 'is_superuser', 'is_staff'],
    bookkeeping: ['last_login'],
  },
  { of: 'Django', names: ['django_content_type'], bookkeeping: 'all' },
  // It is -1 whenever a period of 30 s ends between making a code and checking it.
  { of: 'django-otp', names: ['otp_totp_totpdevice'], bookkeeping: ['drift'] },
  // It logs each delivery of a webhook. The events themselves are compared.
  { of: 'dj-stripe', names: ['djstripe_webhookeventtrigger'], bookkeeping: 'all' },
  { of: 'sorl-thumbnail', names: ['thumbnail_kvstore'], bookkeeping: 'all' },
  { of: 'Flask-Session', columns: ['session_id', 'data', 'expiry'], opaque: ['data'] },
  {
    of: 'Devise',
    columns: ['encrypted_password', 'sign_in_count'],
    bookkeeping: ['sign_in_count', 'current_sign_in_at', 'last_sign_in_at', 'current_sign_in_ip', 'last_sign_in_ip'],
  },
  { of: 'Laravel', columns: ['ip_address', 'payload', 'last_activity'], opaque: ['payload'] },
  { of: 'Laravel', columns: ['tokenable_type', 'tokenable_id', 'token'], bookkeeping: ['last_used_at'] },
  { of: 'Laravel', names: ['telescope_entries', 'telescope_entries_tags'], bookkeeping: 'all' },
  { of: 'Symfony', columns: ['sess_id', 'sess_data', 'sess_lifetime'], opaque: ['sess_data'] },
  { of: 'Spring Session', names: ['spring_session'], opaque: ['session_id'] },
  { of: 'Spring Session', names: ['spring_session_attributes'], opaque: ['attribute_bytes'] },
  { of: 'Spring Session', names: ['SPRING_SESSION'], opaque: ['SESSION_ID'] },
  { of: 'Spring Session', names: ['SPRING_SESSION_ATTRIBUTES'], opaque: ['ATTRIBUTE_BYTES'] },
  { of: 'ASP.NET Core Identity', names: ['AspNetUsers', 'AspNetRoles'], opaque: ['ConcurrencyStamp'] },
];

const byName = new Map(tables.flatMap((table) => (table.names ?? []).map((name) => [name, table] as const)));

export const frameworkTableNamed = (table: string): FrameworkTable | undefined =>
  byName.get(table.slice(Math.max(table.lastIndexOf('/'), table.lastIndexOf('.')) + 1));

export function frameworkTableWith({ kind, is, cells }: Change): FrameworkTable | undefined {
  if (kind !== 'rows' || is !== 'added') return undefined;
  return tables.find(({ columns }) => columns?.every((column) => cells.has(column)));
}
