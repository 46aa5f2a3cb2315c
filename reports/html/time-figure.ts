/**
 * The figure over time: faults, violations, load, latency and signals on one axis. It reads without JavaScript. The
 * page's script adds zooming, the line under the pointer, and the operations of the chosen time.
 */
import { second } from '../aggregate/axis.ts';
import { formatDuration } from '../text/format.ts';
import { faultRows, violationRow } from './lanes/events.ts';
import { type Frame, timeRow } from './lanes/frame.ts';
import { drawLane } from './lanes/lane.ts';
import { hasRetries, linkLane, retriesKey } from './lanes/links.ts';
import { latencyLane, loadLane, loadOverTime } from './lanes/load.ts';
import { requestsLane } from './lanes/requests.ts';
import { judgedSignals, signalLane } from './lanes/signals.ts';
import { key } from './lanes/signs.ts';
import { html, type Markup } from './markup.ts';
import type { ReportModel } from './model.ts';
import { maxOperations, packOperations } from './operations-data.ts';

const shownSignals = 2;
/** With more faults, the reader chooses from a list instead of buttons. */
const faultButtons = 6;

export async function timeFigure(model: ReportModel): Promise<Markup | undefined> {
  const { input, story, operations, time, links } = model;
  if (time === undefined) return undefined;
  const { axis, frame } = time;
  const load = loadOverTime(operations, axis);
  const judged = judgedSignals(input);
  const requests = requestsLane(input.evidence, axis);
  const signals = (judged?.signals ?? []).slice(0, shownSignals);
  const drawn = await Promise.all([
    ...(operations.count === 0
      ? []
      : [drawLane(loadLane(load, axis), frame), drawLane(latencyLane(operations, axis), frame)]),
    ...links.slice(0, 1).map((worst) => drawLane(linkLane(worst, axis, 76), frame)),
    ...(requests === undefined ? [] : [drawLane(requests, frame)]),
    ...signals.map((signal) =>
      drawLane(signalLane(signal, judged?.detections ?? [], frame, { heightPx: 50, readings: 1_500 }), frame),
    ),
  ]);
  const violations = violationRow(frame, story.groups);
  return html`${zoomButtons(model, frame)}
<div class="lanes" id="lanes">${faultRows(frame)}${violations}${drawn}<div class="lane" id="clients" hidden><div class="lane-name">Operations <small>one row for each client</small></div><canvas role="img" aria-label="The operations of each client in the chosen time. The table below lists some of them."></canvas></div>${timeRow(frame)}</div>
${key([
  ...(operations.count === 0
    ? []
    : ([
        ['served', 'served'],
        ['unserved', 'not served'],
      ] as const)),
  ...(links.slice(0, 1).some(hasRetries) ? [retriesKey] : []),
  ...(links[0]?.usualPerSecond === undefined ? [] : [['usual', 'usual level'] as const]),
  ...(frame.faults.length === 0 ? [] : [['fault', 'fault'] as const]),
  ...(violations === undefined ? [] : [['violation', 'violation'] as const]),
  ...(signals.length === 0 ? [] : [['signal', 'signal crossed its threshold'] as const]),
])}
<div class="moment" id="moment" hidden><h3 id="when" aria-live="polite"></h3><div class="scroll" tabindex="0" role="region" aria-label="Operations of the chosen time"><table><thead><tr><th scope="col">Began</th><th scope="col">Operation</th><th scope="col">On</th><th scope="col">Took</th><th scope="col">Result</th><th scope="col">Node</th></tr></thead><tbody id="ops"></tbody></table></div></div>`;
}

function zoomButtons({ story }: ReportModel, frame: Frame): Markup {
  const [worst] = story.groups;
  const few = frame.faults.length <= faultButtons;
  return html`<div class="buttons" hidden><button type="button" data-zoom="${frame.from}-${frame.to}">Whole run</button>${
    worst?.at === undefined
      ? undefined
      : html`<button type="button" data-zoom="${aroundViolation(worst.at)}">Worst violation</button>`
  }${few ? frame.faults.map((fault) => html`<button type="button" data-zoom="${aroundFault(fault)}">${fault.label ?? fault.name}</button>`) : undefined}${
    few
      ? undefined
      : html`<label>Fault <select id="fault"><option value="">choose</option>${frame.faults.map((fault) => html`<option value="${aroundFault(fault)}">${formatDuration(fault.from * 1000)}: ${fault.label ?? fault.name}</option>`)}</select></label>`
  }<span class="steps-in-time"><button type="button" data-move="-0.5" aria-label="Earlier">←</button><button type="button" data-move="0.5" aria-label="Later">→</button><button type="button" data-scale="0.5" aria-label="Zoom in">+</button><button type="button" data-scale="2" aria-label="Zoom out">−</button></span><output id="now"></output></div>`;
}

/** The time to show for a violation: `27.1-28.1`. */
export function aroundViolation(atNs: number): string {
  const at = atNs / second;
  return `${Math.max(0, at - 0.6).toFixed(2)}-${(at + 0.4).toFixed(2)}`;
}

export function aroundFault({ from, to }: { readonly from: number; readonly to: number }): string {
  const margin = Math.max(0.3, (to - from) * 0.2);
  return `${Math.max(0, from - margin).toFixed(3)}-${(to + margin).toFixed(3)}`;
}

/** What the script needs to zoom. */
export function timeData(model: ReportModel): object | undefined {
  const { time, operations } = model;
  if (time === undefined) return undefined;
  const { frame, axis } = time;
  const { packed, omitted } = packOperations(model);
  return {
    span: [frame.from, frame.to],
    faults: frame.faults.map((fault) => [fault.name, fault.from, fault.to, aroundFault(fault)]),
    load: loadOverTime(operations, axis),
    operations: packed,
    ...(omitted === 0
      ? {}
      : {
          note: `The page has the ${maxOperations.toLocaleString('en-US')} operations nearest to faults and violations.`,
        }),
  };
}
