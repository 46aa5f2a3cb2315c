/** Mails as outside effects. SMTP has no idempotency keys, so no sender can promise more than at least once. */
import { mailsOf } from '../../../core/evidence/mails.ts';
import type { StandInCall } from '../../../core/evidence/stand-ins.ts';
import type { Row, Table } from '../../system/index.ts';

/** One table for each mail server, with a row for each recipient. */
export function tablesOfMails(calls: readonly StandInCall[]): readonly Table[] {
  const tables = new Map<string, Map<string, Row>>();
  for (const call of calls)
    for (const [at, { server, to: recipients, subject }] of mailsOf(call).entries()) {
      const rows = tables.get(server) ?? new Map<string, Row>();
      tables.set(server, rows);
      // It may or may not have been accepted. As a row of its own kind, it proves neither a loss nor a success.
      const doubt = call.status === 0 && { reply: 'unseen' };
      for (const to of recipients) rows.set(`${call.id} ${at} ${to}`, { to, subject, ...doubt });
    }
  return [...tables].map(([server, rows]) => ({ name: `${server}/mails`, kind: 'mail', rows }));
}
