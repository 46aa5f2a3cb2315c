/** The load graph of the storm that has multiplied the requests on a link most. */
import { factsOf } from '../../core/evidence/faults.ts';
import { storm, stormInWords } from '../../core/evidence/storm.ts';
import { axisBetween, second } from '../aggregate/axis.ts';
import { rankedLinks } from '../aggregate/links.ts';
import { timeRow } from '../html/lanes/frame.ts';
import { drawLane } from '../html/lanes/lane.ts';
import { customersLane, hasRetries, linkLane, retriesKey } from '../html/lanes/links.ts';
import { key } from '../html/lanes/signs.ts';
import { html, type Markup } from '../html/markup.ts';
import { frameOf, type ReportModel } from '../html/model.ts';
import { firstPartOf } from '../text/first-part.ts';
import { exhibit } from './exhibit.ts';

/** Of the usual load before and behind it. */
const marginSeconds = 5;

export async function worstStorm({ input }: ReportModel): Promise<Markup | undefined> {
  const { faults, linkLoad, coverage } = input.evidence;
  const { data = {} } = input.verdict.checkers['storms']?.evidence.find((one) => one.data?.['to'] !== undefined) ?? {};
  const fault = faults.find(({ id }) => id === data['fault']);
  const facts = fault && factsOf(fault, storm);
  if (fault === undefined || facts === undefined || linkLoad === undefined) return undefined;
  const [from, to] = [
    facts.failing.from - marginSeconds,
    Math.max(facts.watchedUntil, facts.failing.to + marginSeconds),
  ];
  const axis = axisBetween(from * second, to * second, to - from + 1, 1);
  const [worst] = rankedLinks(input, axis);
  if (worst === undefined) return undefined;
  const whole = frameOf({ evidence: { ...input.evidence, faults: [fault] } }, from, to);
  const frame = { ...whole, faults: whole.faults.map((one) => ({ ...one, ...facts.failing })) };
  const lanes = [linkLane(worst, axis, 96), customersLane(linkLoad.customers, axis, { from, to })];
  const { recoverySeconds, factor } = data;
  const recovery =
    typeof recoverySeconds !== 'number'
      ? 'No recovery was seen'
      : `Customers were served again ${recoverySeconds === 0 ? 'at once' : `after ${recoverySeconds} s`}`;
  const { max, oneLayerMax = max } = facts;
  const allowed = `${max} are allowed${oneLayerMax > max ? `, or ${oneLayerMax} from one layer of retries` : ''}`;
  const areThereOthers = coverage?.faultsOfParts?.some(({ nemesis }) => nemesis === storm.nemesis);
  return exhibit(
    'worst-storm',
    `The worst storm${areThereOthers ? firstPartOf(input.evidence) : ''}`,
    `Under ${stormInWords(facts)}, ${worst.link.from} → ${worst.link.to} got ${Number(factor).toFixed(1)} times its usual requests; ${allowed}. ${recovery}.`,
    html`<div class="lanes links">${await Promise.all(lanes.map((lane) => drawLane(lane, frame)))}${timeRow(frame)}</div>
${key([
  ['served', 'served'],
  ['failing', 'failed'],
  ...(hasRetries(worst) ? [retriesKey] : []),
  ['usual', 'usual level'],
])}`,
  );
}
