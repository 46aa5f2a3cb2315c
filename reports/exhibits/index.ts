/** One real example for each of the four proofs, from a run of any pipeline. They illustrate, and decide nothing. */
import { html, type Markup } from '../html/markup.ts';
import type { ReportModel } from '../html/model.ts';
import { dashboard } from './dashboard.ts';
import { repeatedCall, staleWrite } from './requests.ts';
import { worstStorm } from './storm.ts';

/** `undefined` if the run has none, or if its target describes itself: that has pictures of its own. */
export async function exhibitsIn(model: ReportModel): Promise<Markup | undefined> {
  const { judged, examples = [] } = model.input.evidence.effects ?? {};
  if (judged === undefined) return undefined;
  const stale = examples.find((one) => one.is === 'stale write');
  const repeated = examples.find((one) => one.is === 'repeated call');
  const ofFaults = [stale && staleWrite(stale), repeated && repeatedCall(repeated), await worstStorm(model)];
  if (!ofFaults.some(Boolean) && model.input.evidence.coverage?.isAll !== true) return undefined;
  const all = [...ofFaults, await dashboard(model)].filter((one) => one !== undefined);
  return all.length > 0 ? html`<div class="exhibits">${all}</div>` : undefined;
}
