/** An outage is one ending, however many customers it has blocked. */
import { digestOf } from '../../baseline/index.ts';
import type { Assessed } from './assessed.ts';
import type { Cure, LoadRecording } from './recording.ts';
import type { Standards } from './standards.ts';

const cures: Readonly<Record<Cure, string>> = {
  expiry: 'until the harness lets a lock expire that the fault has left',
  restart: 'until the services are restarted',
};

/** Those whose missing work is the outage's. Without a cure, something may merely have run out. */
export const victimsIn = ({ outages }: LoadRecording): ReadonlySet<string> =>
  new Set(outages.flatMap(({ cure, victims }) => (cure === undefined ? [] : victims)));

export function assessOutages({ outages }: LoadRecording, standards: Standards): readonly Assessed[] {
  return outages.flatMap(({ journey, faults, symptom, lacks, cure, confirmedBy }): Assessed | [] => {
    if (lacks !== undefined && (cure === undefined || standards.isLeftOut(lacks))) return [];
    const { finding } = standards.assessUsual(journey, {
      laterCustomers: cure ? `${symptom}, ${cures[cure]}` : symptom,
    });
    return {
      journey,
      // Chance decides which faults find a lock taken.
      blames: faults.map((fault) => ({ fault, is: cure === 'restart' ? 'hit' : 'exposed' })),
      ending: finding && {
        ...finding,
        id: digestOf(`${finding.id} ${cure}`),
        ...(cure === 'expiry' && { fix: 'lease' }),
      },
      suspects: [],
      confirmedBy: finding?.ruling ? 'the accept file forbids it' : confirmedBy,
      wasRepeated: cure !== undefined,
    };
  });
}
