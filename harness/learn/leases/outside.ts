/** Ends the leases of a paused node that are no times in a store: a broker's, and the lock of a session. */
import { isStatement } from '../../../core/evidence/traffic.ts';
import type { EndedLease, Holding } from '../../../nemesis/takeover/index.ts';
import type { Held } from '../../system/index.ts';
import { type Instance, rowOf } from '../instance/index.ts';

/** `atPause`: what brokers held when the pause began. `undefined`: the node has no such lease. */
export async function endOutsideStores(
  instance: Instance,
  holding: Holding,
  atPause: readonly Held[],
  ages: boolean,
): Promise<EndedLease | undefined> {
  const { state, plane } = instance.system;
  const { node, claim } = holding;
  // The server would end such a session too, once the network or an idle time-out has cut it off.
  const sessions = plane.sessionLocksOf(node);
  for (const { to, connection } of ages ? sessions : []) instance.disconnect(node, instance.roleOf(to), connection);

  const [taken] = claim;
  const broker = taken && instance.roleOf(taken.to);
  // Other nodes have finished what they had then.
  const rows = new Set(atPause.map(rowOf));
  const held = ((await state.held?.()) ?? []).filter(
    (one) => rows.has(rowOf(one)) && one.table.startsWith(`${broker}/`),
  );
  if (broker !== undefined && (held.length > 0 || awaitsAck(holding))) {
    const lease: EndedLease = { heldBy: 'broker', names: [broker], isOfJob: true };
    if (!ages) return lease;
    // RabbitMQ hands the job over as soon as the connection ends, as it would after missed heartbeats.
    if (taken?.protocol === 'amqp') instance.disconnect(node, broker);
    const isAged = (await state.age(held.map(({ table, key }) => ({ table, key, isJob: true })))) > 0;
    const endedBy = taken?.protocol === 'amqp' ? 'disconnecting' : isAged ? 'ageing' : undefined;
    return { ...lease, ...(endedBy && { endedBy }) };
  }
  if (sessions.length === 0) return undefined;
  const names = [...new Set(sessions.map(({ to }) => instance.roleOf(to)))];
  return { heldBy: 'lock', names, isOfJob: false, ...(ages && { endedBy: 'disconnecting' }) };
}

function awaitsAck({ claim: [taken], point: { job, request } }: Holding): boolean {
  if (job.requests.slice(job.requests.indexOf(request)).some(({ isAck }) => isAck)) return true;
  // Clients of Kafka commit their offsets on a timer, and a service such as Temporal is opaque. SQS has been asked.
  return taken !== undefined && !isStatement(taken) && taken.protocol !== 'nats' && taken.receipts === undefined;
}
