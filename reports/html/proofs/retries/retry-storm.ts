/**
 * Shows a retry storm: how many requests the retries added, and how long goodput took to recover. If the run has a
 * control, the same storm without a retry budget is shown for comparison.
 */
import { z } from 'zod';
import { formatLatency, formatRate } from '../../../text/format.ts';
import { html, type Markup } from '../../markup.ts';
import type { ReportModel } from '../../model.ts';
import { prose } from '../../prose.ts';
import type { Proof } from '../proof.ts';
import { stormGraphs } from './chart.ts';
import { type StormOverTime, stormsOverTime } from './storm.ts';

/** The data that the `bounded-retries` checker gives as evidence for each storm. */
const judgement = z.object({
  storm: z.string(),
  bounded: z.enum(['valid', 'invalid', 'unknown']),
  recovered: z.enum(['valid', 'invalid', 'unknown']),
  amplification: z.number(),
  stormRetries: z.number(),
  mostAttempts: z.number(),
  recoveryMs: z.number().optional(),
  longestRecoveryMs: z.number().optional(),
  baselinePerSecond: z.number().optional(),
  control: z
    .object({
      amplification: z.number(),
      bounded: z.boolean().optional(),
      recovered: z.boolean(),
      recoveryMs: z.number().optional(),
    })
    .optional(),
});
type Judgement = z.infer<typeof judgement>;

/** Only the first storm gets graphs. All get a description. */
export const retryStormProof: Proof = {
  id: 'stalled-service',
  title: 'A service stalled, and its callers retried',
  async render(model) {
    const storms = stormsOverTime(model.input.evidence);
    const [first] = storms;
    if (first === undefined) return undefined;
    const judged = judgementsOf(model);
    const graphs = await stormGraphs(model, first, 1);
    return html`${storms.map(
      (storm, position) => html`${stormMarkup(storm, judged.get(storm.faultId))}${position === 0 ? graphs : undefined}`,
    )}`;
  },
};

function judgementsOf({ input }: ReportModel): ReadonlyMap<string, Judgement> {
  const { evidence = [] } = input.verdict.checkers['bounded-retries'] ?? {};
  return new Map(
    evidence.flatMap(({ data }) => {
      const parsed = judgement.safeParse(data);
      return parsed.success ? [[parsed.data.storm, parsed.data] as const] : [];
    }),
  );
}

function stormMarkup({ faultId, facts, controlBug }: StormOverTime, judged: Judgement | undefined): Markup {
  const { edge, stallStartedAt, stallEndedAt, capacityPerSecond, offeredPerSecond, budgetShare, attemptsMax } = facts;
  const size =
    capacityPerSecond === undefined || offeredPerSecond === undefined
      ? undefined
      : html` Its measured capacity is ${formatRate(capacityPerSecond)}, and the load is ${formatRate(offeredPerSecond)}. The capacity is enough for the load with the retries that the budget allows (${formatRate(offeredPerSecond * (1 + budgetShare))}), but not for ${attemptsMax} attempts of every request (${formatRate(offeredPerSecond * attemptsMax)}).`;
  return html`<p>${prose(faultId)}: <b>${edge.toRole}</b> was stalled for ${formatLatency(stallEndedAt - stallStartedAt)} under load.${size}</p>
${judged === undefined ? undefined : figuresTable(judged, controlBug)}`;
}

const verdictWords = { valid: 'yes', invalid: 'no', unknown: 'unknown' } as const;
const yesOrNo = (holds: boolean | undefined): string => (holds === undefined ? '–' : holds ? 'yes' : 'no');

function figuresTable(judged: Judgement, controlBug: string | undefined): Markup {
  const { control } = judged;
  const recovery = (ms: number | undefined): string => (ms === undefined ? '–' : formatLatency(ms * 1e6));
  const row = (name: string, own: string, other: string): Markup =>
    html`<tr><th scope="row">${name}</th><td>${own}</td>${control === undefined ? undefined : html`<td>${other}</td>`}</tr>
`;
  const limit = judged.longestRecoveryMs === undefined ? '' : ` (limit: ${recovery(judged.longestRecoveryMs)})`;
  return html`<div class="scroll" tabindex="0"><table class="figures">
<caption>Effects of the storm</caption>
<thead><tr><th scope="col"></th><th scope="col">this run</th>${control === undefined ? undefined : html`<th scope="col">without a budget${controlBug === undefined ? undefined : html` (${controlBug})`}</th>`}</tr></thead>
<tbody>${[
    row(
      'requests for each first attempt',
      `${judged.amplification.toFixed(2)}×`,
      control === undefined ? '' : `${control.amplification.toFixed(2)}×`,
    ),
    row('retries during the storm', String(judged.stormRetries), '–'),
    row('most attempts of one request', String(judged.mostAttempts), '–'),
    row('retries stayed bounded', verdictWords[judged.bounded], yesOrNo(control?.bounded)),
    row('goodput recovered', verdictWords[judged.recovered], yesOrNo(control?.recovered)),
    row(
      'time to recover',
      `${recovery(judged.recoveryMs)}${limit}`,
      control === undefined ? '' : control.recovered ? recovery(control.recoveryMs) : 'not recovered',
    ),
  ]}</tbody></table></div>
`;
}
