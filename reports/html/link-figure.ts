/** Load graphs: the faults, the customers and some links, on one time axis. */
import type { LinkFigures } from '../aggregate/links.ts';
import { faultRow } from './lanes/events.ts';
import { timeRow } from './lanes/frame.ts';
import { drawLane, type Lane } from './lanes/lane.ts';
import { customersLane, linkLane, retriesKey } from './lanes/links.ts';
import { key } from './lanes/signs.ts';
import { html, type Markup } from './markup.ts';
import type { ReportModel } from './model.ts';

export async function linkFigure({ input, time }: ReportModel, lanes: readonly Lane[]): Promise<Markup | undefined> {
  const { linkLoad } = input.evidence;
  if (linkLoad === undefined || time === undefined || lanes.length === 0) return undefined;
  const { axis, frame } = time;
  const drawn = await Promise.all(
    [customersLane(linkLoad.customers, axis), ...lanes].map((lane) => drawLane(lane, frame)),
  );
  return html`<div class="lanes links">${faultRow(frame)}${drawn}${timeRow(frame)}</div>
${key([
  ['served', 'served'],
  ['failing', 'failed'],
  ...(lanes.some(({ layers }) => layers.some(({ name }) => name === 'retried')) ? [retriesKey] : []),
  ...(lanes.some(({ levels }) => levels?.some(({ isUsual }) => isUsual)) ? [['usual', 'usual level'] as const] : []),
  ...(frame.faults.length === 0 ? [] : [['fault', 'fault'] as const]),
])}`;
}

/** The worst link in one low lane, which leaves room for the picture of a violation on the first screen. */
export async function worstLinkStrip({ links: [worst], time }: ReportModel): Promise<Markup | undefined> {
  if (worst === undefined || time === undefined) return undefined;
  const lane = await drawLane(linkLane(worst, time.axis, 44), time.frame);
  return html`<div class="lanes links">${lane}${timeRow(time.frame)}</div>`;
}

/** The worst link, and the layer of retries that it multiplies, if there is one. */
export async function stormPicture(model: ReportModel): Promise<Markup | undefined> {
  const { links, time } = model;
  const [worst, ...others] = links;
  if (worst === undefined || time === undefined) return undefined;
  const isAbove = ({ link, factor }: LinkFigures): boolean => link.to === worst.link.from && factor > 1;
  const above = others.find(isAbove);
  const lanes = [linkLane(worst, time.axis, 130), ...(above ? [linkLane(above, time.axis, 60)] : [])];
  // Without the caption, a high peak would seem to contradict a low factor in the verdict.
  return html`${await linkFigure(model, lanes)}<p class="small quiet">The factor is a mean since the fault began. Requests served above the usual level, such as a backlog, don’t add to it.</p>`;
}
